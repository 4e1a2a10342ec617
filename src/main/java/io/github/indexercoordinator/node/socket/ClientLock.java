package io.github.indexercoordinator.node.socket;

import io.github.indexercoordinator.event.LogLine;
import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.guard.GuardedProcess.Ending;
import io.github.indexercoordinator.indexer.Exec;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Lease;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.Timers;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The locks of one socket client, as the workload of an {@link Exec}. No guard can stop the client, so the client
 * receives a deadline, and counts as running until then. Used from the socket's context.
 */
final class ClientLock implements Exec.Workload, GuardedProcess {
    private static final Logger LOG = LoggerFactory.getLogger(ClientLock.class);

    private final List<String> names;
    private final Optional<ClientIdentity> client;
    private final ClientLockFiles files;
    private final Timers timers;
    private final BootClock clock;
    private final Promise<Void> acquired = Promise.promise();
    private final Promise<Ending> ended = Promise.promise();
    private @Nullable Exec exec;
    private Future<Exec.Result> result = Future.failedFuture("not asked for yet");
    private String token = "";
    private String fence = "";
    private Duration until = Duration.ZERO;
    private boolean lost;
    private boolean clientGone;

    /** @param client if present, the locks survive a node restart */
    ClientLock(
            List<String> names,
            Optional<ClientIdentity> client,
            ClientLockFiles files,
            Timers timers,
            BootClock clock) {
        this.names = List.copyOf(names);
        this.client = client;
        this.files = files;
        this.timers = timers;
        this.clock = clock;
    }

    Future<Exec.Result> acquire(Exec request) {
        exec = request;
        result = request.run().onComplete(end -> {
            if (end.failed()) {
                acquired.tryFail(end.cause());
            }
            if (acquired.future().succeeded() && client.isPresent()) {
                files.delete(token);
            }
        });
        return result;
    }

    /** Completes with an empty result once the locks are taken, or with the reason why they were refused. */
    Future<Optional<Exec.Result>> answer() {
        return Future.any(acquired.future(), result)
                .map(first -> acquired.future().isComplete() ? Optional.empty() : Optional.of(result.result()));
    }

    /** Releases the locks, or stops waiting for them. Never fails. */
    Future<Void> release() {
        if (exec != null && !over()) {
            exec.signal("TERM");
        }
        return result.transform(done -> Future.succeededFuture());
    }

    /** Like {@link #release}, for a client that has disconnected or died without unlocking. */
    Future<Void> releaseWithoutResult() {
        clientGone |= !ended.future().isComplete();
        return release();
    }

    @Override
    public boolean hasResult() {
        return !clientGone;
    }

    List<String> names() {
        return names;
    }

    Optional<ClientIdentity> client() {
        return client;
    }

    String fence() {
        return fence;
    }

    /** The deadline until which the client may work, by the boot clock. */
    Duration until() {
        return until;
    }

    /** Whether the locks are free, or were never taken. */
    boolean over() {
        return result.isComplete();
    }

    /** Whether the client may still work. */
    boolean held() {
        return !lost && !ended.future().isComplete() && clock.now().compareTo(until) < 0;
    }

    @Override
    public GuardedProcess start(LastRun run, GuardTerm first) {
        token = run.ownerToken();
        fence = Long.toString(run.fence());
        extend(first);
        acquired.complete();
        return this;
    }

    @Override
    public void extend(GuardTerm term) {
        until = term.killBy();
        client.ifPresent(identity -> files.save(new ClientLockFiles.Entry(names, token, clock.now(), until, identity)));
    }

    /** Called when the lease is lost. The client may not know that yet, so it counts as running until its deadline. */
    @Override
    public void stop() {
        lost = true;
        timers.after(until.minus(clock.now()), () -> ended.tryComplete(new Ending(0, false)));
    }

    @Override
    public void signal(String name) {
        ended.tryComplete(new Ending(0, !lost));
    }

    @Override
    public void leaseLost(Lease.Loss how) {
        LogLine.at(LOG, Level.WARN)
                .addKeyValue("indexer", names.get(0))
                .addKeyValue("cause", how)
                .log("a socket client has lost its lock");
    }

    @Override
    public Future<Ending> ended() {
        return ended.future();
    }
}
