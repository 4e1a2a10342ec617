package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.ObservedFleet;
import io.github.indexercoordinator.testing.VirtualFleet;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A job that waits for its groups must eventually run, or be reported as a problem. */
@Tag("gate")
final class StarvationTest {
    private final VirtualFleet fleet;

    StarvationTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
    }

    private static final String JOBS = """
        indexers:
          p: { group: one, whenBusy: queue }
          q: { group: two, whenBusy: queue }
          full: { group: [one, two] }
        """;

    @Test
    void overlappingShortRunsDelayAJobByAboutFiveMinutes() throws Exception {
        fleet.start(JOBS, "web1", "web2");
        fleet.trigger("web1", "p", "first");
        fleet.trigger("web1", "q", "first");
        fleet.trigger("web2", "full", "nightly");

        int seconds = 0;
        for (int oldest = 0; seconds < 600 && !fleet.runs().toString().contains("full@"); oldest++) {
            String job = fleet.runs().get(oldest).substring(0, 1);
            fleet.trigger("web1", job, "t" + oldest);
            fleet.exit(oldest, 0);
            fleet.advanceSeconds(10);
            seconds += 10;
        }

        assertThat(seconds).isBetween(300, 340);
    }

    @Test
    void jobWaitingForALongRunHoldsBackOtherGroupsOneMinuteInTen() throws Exception {
        fleet.start(JOBS, "web1", "web2");
        fleet.trigger("web1", "p", "long");
        fleet.trigger("web2", "full", "nightly");
        fleet.advanceSeconds(310);

        assertThat(fleet.trigger("web1", "q", "held back")).isEqualTo("queued group");
        fleet.advanceSeconds(55);
        fleet.exit(1, 0);
        fleet.advanceSeconds(8 * 60);
        assertThat(fleet.trigger("web1", "q", "free")).startsWith("lock-won");
    }

    @ParameterizedTest
    @CsvSource({"'expectEvery: 5m', 11, overdue full", "'', 61, blocked full"})
    void longWaitForAGroupIsReportedWithItsHolder(String setting, long minutes, String problem) throws Exception {
        ObservedFleet shop = new ObservedFleet(
                fleet, "indexers: { p: { group: one, timeout: 0s }, full: { group: one, %s } }".formatted(setting));
        fleet.trigger("web1", "p", "long");
        fleet.trigger("web2", "full", "nightly");
        fleet.advanceSeconds((minutes - 2) * 60);
        assertThat(shop.messages()).isEmpty();

        fleet.advanceSeconds(120);
        assertThat(shop.messages()).containsExactly("opened " + problem);
        assertThat(shop.summaries()).singleElement().asString().contains("p on web1 (group one)");
    }

    @Test
    void alertForAMaxRunsWaitNamesTheActiveRuns() throws Exception {
        ObservedFleet shop = new ObservedFleet(
                fleet, "maxRuns: 1\nindexers: { p: { timeout: 0s }, q: { timeout: 0s }, report: {} }");
        fleet.trigger("web1", "p", "t1");
        fleet.trigger("web2", "q", "t2");
        fleet.trigger("web1", "report", "t3");
        fleet.advanceSeconds(61 * 60);

        assertThat(shop.messages()).containsExactly("opened blocked report");
        assertThat(shop.summaries()).singleElement().asString().contains("p on web1, q on web2 (maxRuns: 1)");
    }
}
