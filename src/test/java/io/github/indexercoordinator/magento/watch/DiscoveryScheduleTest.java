package io.github.indexercoordinator.magento.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class DiscoveryScheduleTest {
    private static final Instant START = Instant.parse("2026-11-30T10:00:00Z");

    private final DiscoverySchedule schedule = new DiscoverySchedule();

    private boolean isDue(int second, String... reported) {
        Optional<ShopReport> report = Optional.of(new ShopReport(
                Set.of(reported),
                String.join(",", reported),
                Optional.empty(),
                List.of(),
                /* searchChecked= */ true,
                /* searchReplacesInOneRequest= */ true,
                List.of(),
                /* forksDropLocks= */ false,
                /* fileCache= */ true));
        return schedule.isDue(report.filter(known -> reported.length > 0), Set.of("price"), START.plusSeconds(second));
    }

    @Test
    void discoveryIsRepeatedWhileAReportedIndexerHasNoJob() {
        assertThat(isDue(0, "price")).isTrue();
        assertThat(isDue(600, "price")).isFalse();
        assertThat(isDue(630, "price", "flat")).isTrue();
        assertThat(isDue(660, "price", "flat")).isFalse();
        assertThat(isDue(690, "price", "flat")).isTrue();
    }

    @Test
    void discoveryRunsEveryFiveMinutesWithoutAShopReport() {
        assertThat(List.of(isDue(0), isDue(270), isDue(300))).containsExactly(true, false, true);
    }
}
