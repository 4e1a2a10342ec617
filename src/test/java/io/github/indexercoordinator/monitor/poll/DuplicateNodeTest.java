package io.github.indexercoordinator.monitor.poll;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.store.records.MemoryRecordStore;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.github.indexercoordinator.testing.VirtualMonitor;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DuplicateNodeTest {
    private final List<String> messages = new ArrayList<>();
    private final VirtualFleet fleet;
    private final SharedRecords records;

    DuplicateNodeTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
        records = new SharedRecords(
                List.of(new MemoryRecordStore(() -> fleet.time().now().toNanos() / 1000)), 1);
    }

    @Test
    void nodesWithTheSameNameAreReportedUntilOneStops() throws Exception {
        fleet.start("jobs: { a: {} }", "web1");
        VirtualMonitor first = startWeb1();
        fleet.advanceSeconds(4);
        VirtualMonitor second = startWeb1();
        fleet.advanceSeconds(120);
        assertThat(messages).containsExactly("opened duplicate-node web1");
        assertThat(first.lastMail()).contains("2 nodes are called web1", "interrupts", "stop.wait");

        second.kill();
        fleet.advanceSeconds(120);

        assertThat(messages).containsExactly("opened duplicate-node web1", "recovered duplicate-node web1");
    }

    private VirtualMonitor startWeb1() throws Exception {
        return new VirtualMonitor(
                fleet,
                new LiveConfiguration(fleet.configuration("web1")),
                records,
                Duration.ofSeconds(3),
                messages::add);
    }
}
