package io.github.indexercoordinator.run;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.event.CoordinatorEvent.LockRevoked;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockOperations.Revocation;
import io.github.indexercoordinator.lock.LockOperations.Revoke;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.LockStore.Announcement;
import io.github.indexercoordinator.lock.OwnerToken;
import io.vertx.core.Future;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Takes locks away for people, and words it as an event. May be used from any thread. */
public record Revoker(LiveConfiguration live, LockOperations locks, EventJson json, InstantSource wallClock) {
    /** For a command, whose configuration does not change. */
    public Revoker(Configuration configuration, LockOperations locks, EventJson json, InstantSource wallClock) {
        this(new LiveConfiguration(configuration), locks, json, wallClock);
    }

    /**
     * What was done.
     *
     * @param event that tells it
     * @param revocation what came of it; nothing may have been done
     */
    public record Answer(LockRevoked event, Revocation revocation) {}

    /**
     * Takes a lock, and the others that are held with it, from a holder. Fails when no store responds.
     *
     * @param now whether they are free at once, and not when the lease would have ended
     * @param by who wishes it, for people
     */
    public Future<Answer> revoke(Holder holder, boolean now, String by) {
        return whole(holder).compose(run -> {
            LockRevoked event = new LockRevoked(
                    run.name(),
                    wallClock.instant().truncatedTo(ChronoUnit.MILLIS),
                    by,
                    run.node(),
                    run.owner(),
                    run.left(),
                    now || run.node().isEmpty());
            Announcement told = new Announcement(
                    run.owner(), run.name(), event.event(), json.write(event).encode(), false);
            List<String> names = new ArrayList<>(List.of(run.name()));
            names.addAll(live.current().groupLocks(run.name()));
            return locks.revoke(new Revoke(names, run.owner(), now, by, told))
                    .map(revocation -> new Answer(event, revocation));
        });
    }

    /** A run may hold the locks of groups and of other indexers; only one of them remembers it. */
    private Future<Holder> whole(Holder holder) {
        if (holder.run().isPresent() || OwnerToken.node(holder.owner()).isEmpty()) {
            return Future.succeededFuture(holder);
        }
        List<Future<LockStatus>> looks = live.jobs().values().stream()
                .flatMap(indexer -> Stream.concat(
                        Stream.of(indexer.id()), indexer.groups().stream().map(IndexerSettings::lockName)))
                .distinct()
                .map(locks::status)
                .toList();
        return Future.all(looks)
                .map(all -> looks.stream()
                        .flatMap(look -> look.result().holders().values().stream())
                        .flatMap(Optional::stream)
                        .filter(seen -> seen.owner().equals(holder.owner())
                                && seen.run().isPresent())
                        .findFirst()
                        .orElse(holder));
    }
}
