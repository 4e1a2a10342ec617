package io.github.indexercoordinator.monitor.contention;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.event.EventEntry;
import io.github.indexercoordinator.event.EventId;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.SkipCounts;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ContentionReadingTest {
    private static final Instant HOUR = Instant.parse("2026-11-30T16:00:00Z");
    private static final Instant NOW = HOUR.plusSeconds(600);

    @Test
    void skipDuringTheReadIsNotMistakenForATrimmedSkip() {
        Contention report = new ContentionReading(List.of("feed"), new GrowingHistory(), () -> NOW)
                .read(HOUR)
                .result();

        JsonObject job =
                report.json(List.of("feed"), 0).getJsonArray("indexers").getJsonObject(0);
        assertThat(job.getJsonArray("skipPeriods")).hasSize(1);
        assertThat(job.getInstant("skipPeriodsCompleteSince")).isEqualTo(HOUR);
        assertThat(report.partial()).isEmpty();
    }

    /** Records another skip before each read. */
    private static final class GrowingHistory implements History {
        private final List<EventEntry> skips = new ArrayList<>();

        @Override
        public Future<Page> read(Query query) {
            addSkip();
            return Future.succeededFuture(Page.of(query, skips, Optional.of(HOUR)));
        }

        @Override
        public Future<SkipCounts> skipCounts(Instant hour, int maxDetails) {
            addSkip();
            Map<SkipCounts.Cause, Long> totals = Map.of(new SkipCounts.Cause("feed", "paused"), (long) skips.size());
            return Future.succeededFuture(new SkipCounts(hour, totals, Map.of(), 0));
        }

        private void addSkip() {
            JsonObject event = JsonObject.of("event", "skipped", "indexer", "feed", "node", "web1", "reason", "paused")
                    .put("at", NOW.toString());
            skips.add(new EventEntry(new EventId(NOW.toEpochMilli(), skips.size()), event));
        }
    }
}
