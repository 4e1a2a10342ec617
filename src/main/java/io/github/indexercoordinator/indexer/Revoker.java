package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.event.CoordinatorEvent.LockRevoked;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.lock.Deployment;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockOperations.Revocation;
import io.github.indexercoordinator.lock.LockOperations.Revoke;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.LockStore.LockEvent;
import io.github.indexercoordinator.lock.OwnerToken;
import io.vertx.core.Future;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Revokes locks at an operator's request, and creates the {@code lock-revoked} event. Thread-safe. */
public record Revoker(LiveConfiguration live, LockOperations locks, EventJson json, InstantSource wallClock) {
    /** Creates a revoker for a CLI command, whose configuration is never reloaded. */
    public Revoker(Configuration configuration, LockOperations locks, EventJson json, InstantSource wallClock) {
        this(new LiveConfiguration(configuration), locks, json, wallClock);
    }

    /**
     * The result of a request to revoke a lock.
     *
     * @param event the event that describes the revocation
     * @param revocation whether the lock was revoked; the request may have changed nothing
     */
    public record Answer(LockRevoked event, Revocation revocation) {}

    /**
     * Revokes a holder's lock and the other locks that are held with it. Fails if no store responds.
     *
     * @param now whether to free the locks at once, instead of when the holder has stopped or its lease expires
     * @param by the operator, as shown in events and {@code status}
     */
    public Future<Answer> revoke(Holder holder, boolean now, String by) {
        return heldWith(holder).compose(held -> {
            Holder run = held.get(0);
            LockRevoked event = new LockRevoked(
                    run.name().equals(Deployment.LOCK) ? holder.name() : run.name(),
                    wallClock.instant().truncatedTo(ChronoUnit.MILLIS),
                    by,
                    run.node(),
                    run.ownerToken(),
                    run.expiresIn(),
                    now || run.node().isEmpty());
            LockEvent storeEvent = new LockEvent(
                    run.ownerToken(),
                    event.indexerId(),
                    event.name(),
                    json.write(event).encode(),
                    false);
            List<String> names = Stream.concat(
                            held.stream().map(Holder::name), live.current().groupLocks(run.name()).stream())
                    .distinct()
                    .toList();
            return locks.revoke(new Revoke(names, run.ownerToken(), now, by, storeEvent))
                    .map(revocation -> new Answer(event, revocation));
        });
    }

    /**
     * Returns the locks that have this holder's owner token, starting with the one whose ledger records the run. For a
     * run of a single job it returns only the given lock, and the caller adds the job's groups.
     */
    private Future<List<Holder>> heldWith(Holder holder) {
        boolean oneJob = holder.run().filter(run -> run.kind().countsAsResult()).isPresent();
        if (oneJob || OwnerToken.node(holder.ownerToken()).isEmpty()) {
            return Future.succeededFuture(List.of(holder));
        }
        List<String> names = new ArrayList<>(
                IndexerSettings.lockNames(List.copyOf(live.jobs().values())));
        names.add(Deployment.LOCK);
        List<Future<LockStatus>> reads = names.stream().map(locks::status).toList();
        return Future.all(reads).map(all -> {
            Stream<Holder> seen = reads.stream()
                    .flatMap(read -> read.result().holders().values().stream())
                    .flatMap(Optional::stream)
                    .filter(other -> other.ownerToken().equals(holder.ownerToken()));
            return Stream.concat(Stream.of(holder), seen)
                    .sorted(Comparator.comparing(each -> each.run().isEmpty()))
                    .toList();
        });
    }
}
