package io.github.indexercoordinator.guard;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Identifies the processes of a run, so that even a restarted node on the same host can find them. It contains no
 * secret.
 *
 * @param startTicks {@linkplain ProcessTable#startOf when} the run's guard started, or 0 if that is unknown. Only
 *     {@link RunSampler} needs it, so it is not stored.
 */
public record RunProcessIds(String runId, Optional<Path> cgroup, Set<Long> sessions, long startTicks) {
    public RunProcessIds(String runId, Optional<Path> cgroup, Set<Long> sessions) {
        this(runId, cgroup, sessions, 0);
    }

    /** Completes, on any thread, when the command has started. Never completes for work without a local guard. */
    public static Future<RunProcessIds> of(GuardedProcess process) {
        return process instanceof BackgroundStart start
                ? start.processIds()
                : Promise.<RunProcessIds>promise().future();
    }

    private String mark() {
        return GuardLauncher.RUN_ID + "=" + runId;
    }

    private Set<Long> alive(ProcessTable table) throws IOException {
        return table.membersOf(mark(), cgroup, new HashSet<>(sessions));
    }

    /**
     * The run's live processes, for {@link RunSampler}. A process that is older than the run is skipped even if it has
     * the run's id in its environment.
     */
    Set<Long> sampled(ProcessTable table, KnownProcesses known) throws IOException {
        return table.membersOf(mark(), cgroup, new HashSet<>(sessions), soFar -> known.candidates(startTicks, soFar));
    }

    /**
     * Whether the table has neither a process nor a guard of this run. A process shows no environment during
     * {@code execve}, so only the same result from several consecutive tables proves that the run has ended.
     */
    public boolean areAbsentFrom(ProcessTable table) throws IOException {
        return alive(table).isEmpty() && !table.hasProcessWith(List.of(GuardLauncher.GUARD_NAME, runId));
    }
}
