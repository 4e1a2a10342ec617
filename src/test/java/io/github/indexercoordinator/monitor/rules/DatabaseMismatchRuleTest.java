package io.github.indexercoordinator.monitor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.testing.ObservedFleet;
import io.github.indexercoordinator.testing.VirtualFleet;
import java.net.InetAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DatabaseMismatchRuleTest {
    @Test
    void movedStoreRecoversIfItIsUp(@TempDir Path folder) throws Exception {
        VirtualFleet fleet = new VirtualFleet(folder);
        ObservedFleet shop = new ObservedFleet(fleet, "jobs: { a: {} }");
        Problem moved =
                DatabaseMismatchRule.ofMovedName(fleet.store().name(), "store.test", InetAddress.getLoopbackAddress());

        assertThat(shop.resolution(moved)).isEqualTo(Resolution.RECOVERED);
    }
}
