package io.github.indexercoordinator.guard;

import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds and kills the processes of one run: those that have its <em>mark</em> (an environment variable with a unique
 * value), are in its cgroup, or are in one of its sessions. The guard uses the same criteria, and this class kills the
 * processes if the guard has died or hangs. Its methods block, so call them only on a dedicated thread.
 */
final class RunProcesses {
    private static final Duration MIN_KILL_TIME = Duration.ofSeconds(2);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int SEARCHES = 3;
    /** The exit code of a process that was killed with SIGKILL. */
    private static final int KILLED = 128 + 9;

    private static final Logger log = LoggerFactory.getLogger(RunProcesses.class);

    private final Path proc;
    private final String mark;
    private final Optional<Path> cgroup;
    private final BootClock clock;
    private final Set<Long> sessions = new HashSet<>();
    private boolean hasKilled;

    /** @param mark the environment variable that the run's processes have, as {@code NAME=VALUE} */
    RunProcesses(Path proc, String mark, Optional<Path> cgroup, BootClock clock) {
        this.proc = proc;
        this.mark = mark;
        this.cgroup = cgroup;
        this.clock = clock;
    }

    /** Treats all processes in this session as part of the run. */
    synchronized void addSession(long id) {
        sessions.add(id);
    }

    /**
     * Kills the guard, and then kills the run's processes until none is left. Gives up at {@code killBy}, but tries for
     * at least two seconds.
     *
     * @return a future that has failed with an {@link UnprovenEndException} if a process may be left
     */
    Future<GuardedProcess.Ending> killAndWait(Process guard, String runId, Duration killBy) {
        Duration least = clock.now().plus(MIN_KILL_TIME);
        Duration limit = least.compareTo(killBy) > 0 ? least : killBy;
        // Process.destroyForcibly would close the streams before they are read.
        guard.toHandle().destroyForcibly();
        // A command that the guard has forked but not yet started is in the guard's session, without a mark.
        addSession(guard.pid());
        while (clock.now().compareTo(limit) < 0) {
            kill();
            if (!guard.isAlive() && areGone()) {
                cgroup.ifPresent(RunCgroups::remove);
                return Future.succeededFuture(new GuardedProcess.Ending(KILLED, false));
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        return Future.failedFuture(new UnprovenEndException(
                "the guard of run " + runId + " has died, and some of the run's processes may still be running"));
    }

    /** Sends SIGKILL to the run's current processes, without waiting for them to exit. */
    synchronized void kill() {
        try {
            if (cgroup.isPresent() && Files.exists(cgroup.get())) {
                hasKilled |= !ProcessTable.inCgroup(cgroup.get()).isEmpty();
                Files.writeString(cgroup.get().resolve("cgroup.kill"), "1");
            }
            for (long pid : alive(sessions)) {
                hasKilled = true;
                ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);
            }
        } catch (IOException e) {
            log.debug("cannot kill the processes of a run: {}", e.getMessage());
        }
    }

    /** Whether {@link #kill} has found a process to kill. */
    synchronized boolean hasKilled() {
        return hasKilled;
    }

    /**
     * Whether all of the run's processes have exited. Searches three times, because a process shows no mark during
     * {@code execve}.
     */
    boolean areGone() {
        for (int i = 0; i < SEARCHES; i++) {
            if (!noneFound()) {
                return false;
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        return true;
    }

    private synchronized boolean noneFound() {
        try {
            return alive(sessions).isEmpty();
        } catch (IOException e) {
            log.debug("cannot list the processes of a run: {}", e.getMessage());
            return false;
        }
    }

    /**
     * The TCP connections of the run's processes.
     *
     * @throws UncheckedIOException if the processes cannot be listed
     */
    synchronized Set<TcpConnection> connections() {
        try {
            // Sessions that this search finds are not kept, because unrelated processes may reuse their ids during a
            // long run.
            return new TcpTable(proc).of(alive(new HashSet<>(sessions)));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list the processes of a run", e);
        }
    }

    /** The run's live processes, excluding zombies. */
    private Set<Long> alive(Set<Long> sessions) throws IOException {
        return new ProcessTable(proc).membersOf(mark, cgroup, sessions);
    }

    boolean isStopped(long pid) {
        return new ProcessTable(proc).isStopped(pid);
    }

    synchronized RunProcessIds ids(String runId, Process guard) {
        // Once the guard has exited, its id may belong to a later process.
        long start = new ProcessTable(proc)
                .startOf(guard.pid())
                .filter(ticks -> guard.isAlive())
                .orElse(0L);
        return new RunProcessIds(runId, cgroup, Set.copyOf(sessions), start);
    }
}
