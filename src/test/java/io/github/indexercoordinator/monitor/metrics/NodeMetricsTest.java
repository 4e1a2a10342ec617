package io.github.indexercoordinator.monitor.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.SampleEvents;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NodeMetricsTest {
    private static final Duration HEARTBEAT = Duration.ofSeconds(10);

    private static final Instant NOW = Instant.parse("2026-11-30T16:10:00Z");

    private final PrometheusMeterRegistry registry = NodeRegistry.empty();
    private long nanos;
    private final NodeMetrics metrics = new NodeMetrics(registry, Map.of("price", HEARTBEAT), () -> NOW, () -> nanos);
    private final LastSuccesses successes = metrics.successes();

    @Test
    void eventsAreCountedUnderTheDocumentedMetricNames() {
        publish(SampleEvents.won());
        publish(SampleEvents.skipped());
        publish(SampleEvents.skipped());
        publish(SampleEvents.lost());
        publish(SampleEvents.released());

        assertScraped("indexer_lock_won_total{indexer=\"price\",reason=\"trigger\"} 1.0");
        assertScraped("indexer_lock_skipped_total{indexer=\"price\",reason=\"held\"} 2.0");
        assertScraped("indexer_lock_lost_total{cause=\"stores-silent\",indexer=\"price\"} 1.0");
        assertScraped("indexer_run_seconds_count{indexer=\"price\",outcome=\"failed\"} 1");
        assertScraped("indexer_run_seconds_sum{indexer=\"price\",outcome=\"failed\"} 1.2");
    }

    @Test
    void namesOfKilledProgramsAreNoLabel() {
        CoordinatorEvent.Released sample = SampleEvents.released();

        publish(new CoordinatorEvent.Released(
                sample.indexerId(),
                sample.at(),
                sample.run(),
                sample.outcome(),
                Optional.of("killed child processes (curl)"),
                List.of(),
                Optional.of(0),
                sample.duration(),
                sample.held(),
                Optional.empty()));

        assertScraped("indexer_run_failed_total{detail=\"killed-children\",indexer=\"price\"} 1.0");
    }

    @Test
    void countersStartAtZeroForInitialAndAddedJobs() {
        metrics.setJobs(Map.of("price", HEARTBEAT, "feed", HEARTBEAT));

        for (String job : List.of("price", "feed")) {
            assertThat(seriesOf(job))
                    .contains(
                            "indexer_lock_won_total{indexer=\"" + job + "\",reason=\"takeover\"} 0.0",
                            "indexer_lock_skipped_total{indexer=\"" + job + "\",reason=\"unavailable\"} 0.0",
                            "indexer_lock_lost_total{cause=\"stores-silent\",indexer=\"" + job + "\"} 0.0",
                            "indexer_run_seconds_count{indexer=\"" + job + "\",outcome=\"timed-out\"} 0",
                            "indexer_run_seconds_count{indexer=\"" + job + "\",outcome=\"failed\"} 0");
        }
    }

    @Test
    void reloadKeepsTheCountsAndDropsTheSeriesOfARemovedJob() {
        metrics.setJobs(Map.of("price", HEARTBEAT, "feed", HEARTBEAT));
        publish(SampleEvents.lost());

        metrics.setJobs(Map.of("price", HEARTBEAT));

        assertScraped("indexer_lock_lost_total{cause=\"stores-silent\",indexer=\"price\"} 1.0");
        assertThat(seriesOf("feed")).isEmpty();
    }

    @Test
    void idleJobHasTheDocumentedNumberOfSeries() {
        assertThat(seriesOf("price")).hasSize(28);
    }

    private Stream<String> seriesOf(String job) {
        return registry.scrape().lines().filter(line -> line.contains("indexer=\"" + job + "\""));
    }

    @Test
    void metricsShowTheAgeOfAHeldLockUntilItIsReleased() {
        assertScraped("indexer_lock_held_seconds{indexer=\"price\"} 0.0");
        publish(SampleEvents.won());
        pass(HEARTBEAT);
        assertScraped("indexer_lock_held_seconds{indexer=\"price\"} 10.0");
        assertScraped("indexer_run_started_timestamp_seconds{indexer=\"price\"} 1.7960547E9");
        assertScraped("indexer_runs_active 1.0");
        publish(SampleEvents.released());
        assertScraped("indexer_lock_held_seconds{indexer=\"price\"} 0.0");
        assertScraped("indexer_runs_active 0.0");
    }

    @Test
    void lockLeftToExpireStopsCountingAsAnActiveRun() {
        publish(SampleEvents.won());
        pass(Duration.ofSeconds(60));
        assertScraped("indexer_runs_active 0.0");
    }

    @Test
    void aHeartbeatIsLateAfterOneAndAHalfIntervals() {
        publish(SampleEvents.won());
        pass(Duration.ofSeconds(15));
        publish(SampleEvents.heartbeat());
        assertScraped("indexer_lock_heartbeat_late_total{indexer=\"price\"} 0.0");
        pass(Duration.ofSeconds(16));
        publish(SampleEvents.heartbeat());
        assertScraped("indexer_lock_heartbeat_late_total{indexer=\"price\"} 1.0");
    }

    @Test
    void leaseLostToUnresponsiveStoresCountsAsALateHeartbeat() {
        publish(SampleEvents.won());
        pass(Duration.ofSeconds(50));
        publish(SampleEvents.lost());
        assertScraped("indexer_lock_heartbeat_late_total{indexer=\"price\"} 1.0");
    }

    @Test
    void storeMetricsExistBeforeTheFirstHeartbeat() {
        metrics.registerStore("redis", () -> true);
        metrics.registerStore("mysql", () -> false);
        assertScraped("indexer_store_up{store=\"redis\"} 1.0");
        assertScraped("indexer_store_up{store=\"mysql\"} 0.0");
        assertScraped("indexer_lock_heartbeat_seconds_count{store=\"redis\"} 0");
        metrics.heartbeat("redis").run();
        assertScraped("indexer_lock_heartbeat_seconds_count{store=\"redis\"} 1");
        assertScraped("indexer_lock_heartbeat_seconds_count{store=\"mysql\"} 0");
    }

    @Test
    void lastSuccessMetricCoversAllNodesAndNeverDecreases() {
        assertFalse(registry.scrape().contains("indexer_last_success_timestamp_seconds"), "none is known");
        assertEquals(List.of("price"), List.copyOf(successes.unknown()));
        successes.onEvent(success("price", "2026-11-30T16:05:00.000Z"));
        assertScraped("indexer_last_success_timestamp_seconds{indexer=\"price\"} 1.7960547E9");
        successes.succeeded("price", Instant.EPOCH);
        assertScraped("indexer_last_success_timestamp_seconds{indexer=\"price\"} 1.7960547E9");
        assertEquals(List.of(), List.copyOf(successes.unknown()));
    }

    @Test
    void invalidOrFailedRunEventsCreateNoSuccessSeries() {
        String before = registry.scrape();
        successes.onEvent(success("nobody", "2026-11-30T16:05:00.000Z"));
        successes.onEvent(success("price", "yesterday"));
        successes.onEvent(success("price", "2027-11-30T16:05:00.000Z"));
        successes.onEvent(new EventJson("web2").write(SampleEvents.released()));
        assertEquals(before, registry.scrape());
    }

    private static JsonObject success(String indexer, String at) {
        return new JsonObject()
                .put("event", "released")
                .put("indexer", indexer)
                .put("outcome", "succeeded")
                .put("at", at);
    }

    private void publish(CoordinatorEvent event) {
        metrics.publish(event, false);
    }

    private void pass(Duration time) {
        nanos += time.toNanos();
    }

    private void assertScraped(String line) {
        String scrape = registry.scrape();
        assertTrue(scrape.lines().anyMatch(line::equals), () -> line + " is not in\n" + scrape);
    }
}
