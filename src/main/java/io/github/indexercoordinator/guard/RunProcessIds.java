package io.github.indexercoordinator.guard;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Identifies the processes of a run, also for a later node process on the same host. It contains no secret. */
public record RunProcessIds(String runId, Optional<Path> cgroup, Set<Long> sessions) {
    /** Completes, on any thread, when the command has started. Never completes for work without a local guard. */
    public static Future<RunProcessIds> of(GuardedProcess process) {
        return process instanceof BackgroundStart start
                ? start.processIds()
                : Promise.<RunProcessIds>promise().future();
    }

    Set<Long> alive(ProcessTable table) throws IOException {
        return table.membersOf(GuardLauncher.RUN_ID + "=" + runId, cgroup, new HashSet<>(sessions));
    }

    /**
     * Whether the table has neither a process nor a guard of this run. A process shows no environment during {@code
     * execve}, so only several consecutive tables prove that.
     */
    public boolean areAbsentFrom(ProcessTable table) throws IOException {
        return alive(table).isEmpty() && !table.hasProcessWith(List.of(GuardLauncher.GUARD_NAME, runId));
    }
}
