package io.github.indexercoordinator.trigger;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.Schedule;
import io.github.indexercoordinator.config.Timetable;
import io.github.indexercoordinator.testing.UnusedRedis;
import io.github.indexercoordinator.trigger.SlotWatch.Observation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests slot detection with clocks that are skewed, jump ahead or are set back. */
final class SlotWatchTest {
    private static final Instant START = Instant.parse("2026-11-30T02:09:30Z");

    @TempDir
    Path folder;

    @Test
    void slotIsReportedOnce() throws Exception {
        SlotWatch watch = new SlotWatch(new Timetable(List.of(schedule("*/10 * * * *", "UTC"))), START);
        assertEquals(Optional.empty(), watch.poll(START));
        assertEquals(Optional.empty(), watch.poll(START.plusMillis(29_999)));
        assertEquals(Optional.of(new Observation.Due(START.plusSeconds(30))), watch.poll(START.plusSeconds(30)));
        assertEquals(Optional.empty(), watch.poll(START.plusSeconds(30)));
    }

    @Test
    void slotAtTheMomentOfStartupIsSkipped() throws Exception {
        Instant slot = START.plusSeconds(30);
        SlotWatch watch = new SlotWatch(new Timetable(List.of(schedule("*/10 * * * *", "UTC"))), slot);
        assertEquals(Optional.empty(), watch.poll(slot));
        Instant next = slot.plus(Duration.ofMinutes(10));
        assertEquals(Optional.of(new Observation.Due(next)), watch.poll(next));
    }

    @Test
    void latePollReportsOnlyTheLatestSlot() throws Exception {
        SlotWatch watch = new SlotWatch(new Timetable(List.of(schedule("* * * * *", "UTC"))), START);
        Instant late = Instant.parse("2026-11-30T05:00:20Z");
        assertEquals(Optional.of(new Observation.Due(Instant.parse("2026-11-30T05:00:00Z"))), watch.poll(late));
        assertEquals(Optional.empty(), watch.poll(late));
    }

    @Test
    void slotThatIsTooOldIsReportedAsMissed() throws Exception {
        SlotWatch watch = new SlotWatch(new Timetable(List.of(schedule("10 2 * * *", "UTC"))), START);
        Instant slot = START.plusSeconds(30);
        assertEquals(Optional.of(new Observation.Missed(slot)), watch.poll(slot.plus(SlotWatch.MAX_LATENESS)));
        assertEquals(Optional.empty(), watch.poll(slot.plus(Duration.ofHours(1))));
        Instant next = slot.plus(Duration.ofDays(1));
        assertEquals(Optional.of(new Observation.Due(next)), watch.poll(next));
    }

    @Test
    void slotIsReportedAgainAfterTheClockIsSetBack() throws Exception {
        SlotWatch watch = new SlotWatch(new Timetable(List.of(schedule("*/10 * * * *", "UTC"))), START);
        assertEquals(Optional.of(new Observation.Due(START.plusSeconds(30))), watch.poll(START.plusSeconds(31)));
        assertEquals(Optional.empty(), watch.poll(START));
        assertEquals(Optional.of(new Observation.Due(START.plusSeconds(30))), watch.poll(START.plusSeconds(30)));
    }

    /** Each node polls its own clock every second. The map counts the trigger ids that the stores would receive. */
    @Test
    void skewedNodesTriggerTheSameSlotsAcrossBothDstChanges() throws Exception {
        Map<String, Integer> triggerCounts = new TreeMap<>();
        Schedule nightly = schedule("30 2 * * *", "Europe/Berlin");
        for (String day : List.of("2026-03-29T00:00:00Z", "2026-10-25T00:00:00Z")) {
            for (long skew : new long[] {-20_000, -500, 0, 700, 25_000}) {
                watch(nightly, Instant.parse(day), Duration.ofMillis(skew), triggerCounts);
            }
        }
        assertEquals(Map.of("2026-03-29T01:00Z", 5, "2026-10-25T00:30Z", 5), triggerCounts);
    }

    private static void watch(Schedule schedule, Instant from, Duration skew, Map<String, Integer> triggerCounts) {
        SlotWatch watch = new SlotWatch(new Timetable(List.of(schedule)), from.plus(skew));
        for (int second = 0; second < 2 * 3600; second++) {
            if (watch.poll(from.plus(skew).plusSeconds(second)).orElse(null) instanceof Observation.Due come) {
                triggerCounts.merge(new TriggerSlot(Duration.ofMinutes(1)).id(come.slot()), 1, Integer::sum);
            }
        }
    }

    private Schedule schedule(String expression, String zone) throws Exception {
        String yaml = "indexers: { a: { schedule: \"%s\", scheduleZone: %s } }".formatted(expression, zone);
        Path file = Files.writeString(folder.resolve("c.yaml"), yaml);
        Configuration configuration =
                new ConfigurationLoader(UnusedRedis.VARIABLES, folder, List.of(), () -> "web1").load(file);
        IndexerSettings indexer =
                Objects.requireNonNull(configuration.indexers().get("a"));
        return indexer.schedules().get(0);
    }
}
