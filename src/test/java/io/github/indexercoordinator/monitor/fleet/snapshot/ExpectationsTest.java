package io.github.indexercoordinator.monitor.fleet.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.ObservedFleet;
import io.github.indexercoordinator.testing.VirtualFleet;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ExpectationsTest {
    @Test
    void jobThatVersion01RanTooLongAgoIsOverdueRightAfterTheUpgrade(@TempDir Path folder) throws Exception {
        VirtualFleet fleet = new VirtualFleet(folder);
        fleet.rewriteLedger("feed", none -> """
                {"fence":5000000,"run":"web1:1:0123456789abcdef",
                "last":{"node":"web1","trigger":"first","source":"http","attempt":1,"startedAt":5000,
                "outcome":"succeeded","endedAt":6000},
                "wanted":5000000,"settled":5000000,"ids":{"a7937b64b8caa58f":5000000}}""");
        fleet.advanceSeconds(3600);

        ObservedFleet upgraded = new ObservedFleet(fleet, "indexers: { feed: { expectEvery: 30m } }");
        fleet.advanceSeconds(60);

        assertThat(upgraded.problems()).containsExactly("overdue feed");
    }
}
