package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.testing.VirtualFleet;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If a node freezes, its command is stopped only by the last deadlines that the guard has received. */
final class GuardDeadlineTest {
    private static final Duration DEFAULT_TTL = Duration.ofMinutes(1);

    @Test
    void guardKillsTheCommandBeforeItsLockCanExpire(@TempDir Path folder) throws Exception {
        VirtualFleet fleet = new VirtualFleet(folder);
        fleet.start("jobs: { price: { command: [work] } }", "web1");
        fleet.trigger("web1", "price", "first");
        List<GuardTerm> terms = fleet.command(0).terms();

        for (int second = 0; second < DEFAULT_TTL.toSeconds(); second++) {
            Duration latestExpiry = fleet.time().now().plus(DEFAULT_TTL);
            assertThat(terms).last().satisfies(term -> assertThat(term.killBy()).isLessThan(latestExpiry));
            fleet.advanceSeconds(1);
        }

        assertThat(terms).as("the first deadlines and their renewals").hasSizeGreaterThan(1);
    }
}
