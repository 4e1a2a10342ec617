package io.github.indexercoordinator.node.socket;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventPublisher;
import io.github.indexercoordinator.event.LogLine;
import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.guard.RelayedGuard;
import io.github.indexercoordinator.indexer.Exec;
import io.github.indexercoordinator.indexer.ExecMessages;
import io.github.indexercoordinator.indexer.LockTarget;
import io.github.indexercoordinator.indexer.RunPings;
import io.github.indexercoordinator.indexer.WorkHost;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Lease;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The node's side of an {@code exec} through the local socket. The client starts the guard and the command, and relays
 * lines between the guard and the node. The node renews the lease, and releases the locks when the guard reports that
 * all processes have exited. Used from the socket's context.
 */
final class RelayedCommand implements Exec.Workload {
    private static final Logger LOG = LoggerFactory.getLogger(RelayedCommand.class);
    /** How long the client waits for the lock stores to confirm its result. */
    private static final int CONFIRMATION_SECONDS = 5;

    private final LockTarget target;
    private final ExecMessages messages;
    private final boolean resumes;
    private final boolean locksInMemory;
    private final CommandLauncher guards;
    private final RunPings pings;
    private final EventPublisher history;
    private final WorkHost host;
    private final Consumer<String> toClient;
    private @Nullable Exec exec;
    private @Nullable CoordinatorEvent lastEvent;
    private Future<Exec.Result> result = Future.failedFuture("not requested yet");
    private final RelayedGuard guard;

    /**
     * Takes no lock until {@link #acquire}.
     *
     * @param resumes whether the command was started before the node restarted
     * @param locksInMemory whether the client must stop its command as soon as this node is gone
     * @param toClient sends a line to the client
     */
    RelayedCommand(
            LockTarget target,
            ExecMessages messages,
            boolean resumes,
            boolean locksInMemory,
            CommandLauncher guards,
            RunPings pings,
            EventPublisher history,
            WorkHost host,
            Consumer<String> toClient) {
        this.target = target;
        this.messages = messages;
        this.resumes = resumes;
        this.locksInMemory = locksInMemory;
        this.guards = guards;
        this.pings = pings;
        this.history = history;
        this.host = host;
        this.toClient = toClient;
        this.guard = new RelayedGuard(toClient, host.clock());
    }

    Future<Exec.Result> acquire(Exec request) {
        exec = request;
        result = request.run();
        guard.ended().onSuccess(ending -> limitConfirmation(CONFIRMATION_SECONDS));
        return result;
    }

    /** Lets the client exit if the release takes too long. Counts single seconds, so that a stall uses up only one. */
    private void limitConfirmation(int secondsLeft) {
        if (result.isComplete()) {
            return;
        }
        if (secondsLeft == 0) {
            toClient.accept("unconfirmed");
        } else {
            host.timers().after(Duration.ofSeconds(1), () -> limitConfirmation(secondsLeft - 1));
        }
    }

    /** Completes when the locks are released or refused. */
    Future<Exec.Result> result() {
        return result;
    }

    /** Receives the client's echo of a line, or a report from the guard. */
    void onLine(String line) {
        guard.onLine(line);
    }

    void onDisconnect() {
        if (!resumes) {
            requireNonNull(exec).cancel();
        }
        guard.onDisconnect();
    }

    @Override
    public GuardedProcess start(LastRun run, GuardTerm first) {
        if (!resumes) {
            // The client waits this many seconds for a renewal, which leaves it time to resume the lease elsewhere.
            long renewalTimeoutSeconds =
                    target.terms().ttl().minusMillis(1).dividedBy(2).toSeconds() + 1;
            toClient.accept("guard " + renewalTimeoutSeconds + "\0"
                    + "INDEXER_START_BY=" + startBy(first).toMillis() / 10 + "\0"
                    + (locksInMemory ? "INDEXER_LOCKS_IN_MEMORY=1\0" : "")
                    + String.join("\0", guards.recipe(target.command(run, List.of())))
                            .replace('\n', '\r'));
        }
        guard.attach(run.ownerToken(), first, requireNonNull(exec)::signal);
        return guard;
    }

    /**
     * The boot clock time after which the client returns the grant and requests another. Half of the time until the
     * first stop is then gone, so the command might be stopped before a renewal arrives.
     */
    private Duration startBy(GuardTerm first) {
        Duration granted = first.killBy().minus(target.terms().ttl());
        return granted.plus(first.stopAt()).dividedBy(2);
    }

    @Override
    public boolean neverStarted() {
        return guard.hasRefused();
    }

    @Override
    public void onRunEvent(CoordinatorEvent event) {
        lastEvent = event;
        history.publish(event, /* publishedByStore= */ true);
    }

    @Override
    public void eventNotPublished() {
        history.publish(requireNonNull(lastEvent), /* publishedByStore= */ false);
    }

    @Override
    public void dropped(CoordinatorEvent.Skipped event) {
        history.publish(event, /* publishedByStore= */ false);
    }

    @Override
    public void delayed(String reason) {
        toClient.accept("waiting " + messages.about(reason));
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
        toClient.accept("hint " + messages.storeMissing(store, Optional.empty(), others));
    }

    @Override
    public void resultNotStored() {
        toClient.accept("note " + messages.resultNotStored());
    }

    @Override
    public void leaseLost(Lease.Loss how) {
        toClient.accept("note " + messages.leaseLost(how));
    }

    @Override
    public void exited(GuardedProcess.Ending ending) {
        if (ending.killedChildren()) {
            LogLine.at(LOG, Level.WARN).addKeyValue("indexer", target.primary()).log(ending.killedChildrenWarning());
            toClient.accept("note " + messages.about(ending.killedChildrenWarning()));
        }
    }
}
