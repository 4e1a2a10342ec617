package io.github.indexercoordinator.node.socket;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventPublisher;
import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.guard.RelayedGuard;
import io.github.indexercoordinator.indexer.Exec;
import io.github.indexercoordinator.indexer.ExecMessages;
import io.github.indexercoordinator.indexer.LockTarget;
import io.github.indexercoordinator.indexer.RunPings;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Lease;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The command {@code exec} without a Java of its own: a small process asks here for the locks, starts the guard, and passes on what that and
 * we say. We renew, and free the locks when the guard has said that nothing of the command is alive. Used from the door's context.
 */
final class ExecCall implements Exec.Workload {
    private static final Logger LOG = LoggerFactory.getLogger(ExecCall.class);

    private final LockTarget target;
    private final ExecMessages messages;
    private final boolean resumes;
    private final boolean locksInMemory;
    private final CommandLauncher guards;
    private final RunPings pings;
    private final EventPublisher history;
    private final BootClock clock;
    private final Consumer<String> lines;
    private @Nullable Exec exec;
    private Future<Exec.Result> result = Future.failedFuture("not asked for yet");
    private final RelayedGuard guard;

    /**
     * One that has not asked yet.
     *
     * @param resumes whether the command works already, under the locks of an earlier node
     * @param locksInMemory whether the client must stop its command as soon as this node is gone
     * @param lines takes each line for that process, without its end
     */
    ExecCall(
            LockTarget target,
            ExecMessages messages,
            boolean resumes,
            boolean locksInMemory,
            CommandLauncher guards,
            RunPings pings,
            EventPublisher history,
            BootClock clock,
            Consumer<String> lines) {
        this.target = target;
        this.messages = messages;
        this.resumes = resumes;
        this.locksInMemory = locksInMemory;
        this.guards = guards;
        this.pings = pings;
        this.history = history;
        this.clock = clock;
        this.lines = lines;
        this.guard = new RelayedGuard(lines, clock);
    }

    /** Asks for the locks. */
    Future<Exec.Result> take(Exec asked) {
        exec = asked;
        result = asked.run();
        return result;
    }

    /** Completes once the locks are free again, or with why they are not taken. */
    Future<Exec.Result> result() {
        return result;
    }

    /** What the process says: a line of ours again, or a word of the guard's. */
    void hear(String line) {
        guard.hear(line);
    }

    /** Nobody is connected any more. */
    void left() {
        if (!resumes) {
            requireNonNull(exec).cancel();
        }
        guard.gone();
    }

    @Override
    public GuardedProcess start(LastRun run, GuardTerm first) {
        if (!resumes) {
            // If it hears nothing for so long, there is time yet to go on without us.
            long patience = first.killBy().minus(clock.now()).dividedBy(2).toSeconds() + 1;
            lines.accept("guard " + patience + "\0" + (locksInMemory ? "INDEXER_LOCKS_IN_MEMORY=1\0" : "")
                    + String.join("\0", guards.recipe(target.command(run, List.of())))
                            .replace('\n', '\r'));
        }
        guard.attach(run.ownerToken(), first, requireNonNull(exec)::signal);
        return guard;
    }

    @Override
    public void happened(CoordinatorEvent event) {
        history.publish(event, /* publishedByStore= */ false);
    }

    @Override
    public void slotRunStarted() {
        pings.started(target.primary());
    }

    @Override
    public void slotRunEnded(boolean succeeded) {
        pings.ended(target.primary(), succeeded);
    }

    @Override
    public void storeMissing(String store, List<String> others) {
        lines.accept("hint " + messages.storeMissing(store, Optional.empty(), others));
    }

    @Override
    public void resultNotStored() {
        lines.accept("note " + messages.resultNotStored());
    }

    @Override
    public void leaseLost(Lease.Loss how) {
        lines.accept("note " + messages.leaseLost(how));
    }

    @Override
    public void exited(GuardedProcess.Ending ending) {
        if (ending.killedChildren()) {
            LOG.atWarn().addKeyValue("indexer", target.primary()).log(ending.killedChildrenWarning());
            lines.accept("note " + messages.about(ending.killedChildrenWarning()));
        }
    }
}
