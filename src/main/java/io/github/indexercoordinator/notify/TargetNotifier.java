package io.github.indexercoordinator.notify;

import io.github.indexercoordinator.config.NotifySettings;
import io.github.indexercoordinator.fleet.Problem;
import io.github.indexercoordinator.fleet.rules.HealthReport;
import io.github.indexercoordinator.records.SharedRecords;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps one target informed. Each target has its own instance, so a slow target delays no other. Not thread-safe. */
final class TargetNotifier {
    private static final Logger LOG = LoggerFactory.getLogger(TargetNotifier.class);
    private static final Duration ELECTION_INTERVAL = Duration.ofSeconds(4);

    private final Channel channel;
    private final IncidentStore store;
    private final String node;
    private final InstantSource clock;

    /** Without a quorum of stores no sender can be elected, so every node reports that outage itself. */
    private final Incidents outage = new Incidents();

    private Instant electedAt = Instant.EPOCH;
    private boolean sender;
    private Future<Void> cycle = Future.succeededFuture();
    private volatile Optional<String> deliveryError = Optional.empty();

    TargetNotifier(Channel channel, SharedRecords records, String node, InstantSource clock) {
        this.channel = channel;
        this.store = new IncidentStore(records, channel.id());
        this.node = node;
        this.clock = clock;
    }

    /** Takes the latest report into account, and sends what is due unless a delivery is still in progress. */
    void update(HealthReport report, NotifySettings settings) {
        Instant now = clock.instant();
        outage.observe(report, problem -> report.quorumLost() && problem.kind().equals("store-down"), now);
        if (sender && !report.quorumLost()) {
            store.incidents()
                    .observe(
                            report,
                            problem -> problem.failures() == 0 || problem.failures() >= settings.failures(),
                            now);
        }
        if (cycle.isComplete()) {
            cycle = sendNext(outage, settings)
                    .compose(sent -> report.quorumLost() ? Future.<Void>succeededFuture() : sendForFleet(settings))
                    .onFailure(cause -> LOG.debug("the notification state is unavailable", cause));
        }
    }

    private Future<Void> sendForFleet(NotifySettings settings) {
        return elect().compose(elected -> {
            if (!elected) {
                return Future.succeededFuture();
            }
            // A failed write must not suppress the message: a duplicate is better than silence.
            return store.save(clock.instant())
                    .transform(saved -> sendNext(store.incidents(), settings))
                    .compose(sent -> store.save(clock.instant()));
        });
    }

    private Future<Boolean> elect() {
        Instant now = clock.instant();
        if (Duration.between(electedAt, now).abs().compareTo(ELECTION_INTERVAL) < 0) {
            return Future.succeededFuture(sender);
        }
        return store.elect().map(elected -> {
            electedAt = now;
            sender = elected;
            return elected;
        });
    }

    /** Sends one batch, so that a cycle takes at most one timeout and the election is renewed in time. */
    private Future<Void> sendNext(Incidents incidents, NotifySettings settings) {
        for (Notification.Status status : Notification.Status.values()) {
            List<Problem> due = incidents.due(status, clock.instant(), settings.remind());
            if (!due.isEmpty()) {
                Stream<List<Problem>> batches = due.size() >= channel.smallestBatch()
                        ? Stream.of(due)
                        : due.stream().map(List::of);
                return Future.join(batches.map(batch -> send(new Notification(status, batch, node), incidents))
                                .toList())
                        .mapEmpty();
            }
        }
        return Future.succeededFuture();
    }

    private Future<Void> send(Notification message, Incidents incidents) {
        return channel.send(message).transform(result -> {
            if (result.succeeded()) {
                incidents.delivered(message, clock.instant());
                deliveryError = Optional.empty();
                LOG.atInfo()
                        .addKeyValue("target", channel.name())
                        .addKeyValue("title", message.title())
                        .log("notification sent");
            } else {
                String error = String.valueOf(result.cause().getMessage());
                incidents.undelivered(message, clock.instant());
                deliveryError = Optional.of(error);
                LOG.atWarn()
                        .addKeyValue("target", channel.name())
                        .addKeyValue("title", message.title())
                        .addKeyValue("error", error)
                        .log("notification not delivered");
            }
            return Future.succeededFuture();
        });
    }

    /** Describes the last delivery if it failed. Thread-safe. */
    Optional<String> deliveryError() {
        return deliveryError.map(error -> channel.name() + ": " + error);
    }

    /** Finishes the delivery in progress, then hands the target over to a different node. */
    Future<?> close() {
        return cycle.transform(finished -> store.resign()).otherwise(false);
    }
}
