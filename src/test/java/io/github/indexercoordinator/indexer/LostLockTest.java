package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.VirtualFleet;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that remembers a run gives its holder time to restore a lock that the store has lost. */
final class LostLockTest {
    @Test
    void triggerOnTheHoldersNodeDoesNotHideTheLossFromTheOthers(@TempDir Path folder) throws Exception {
        VirtualFleet fleet = new VirtualFleet(folder);
        fleet.start("indexers: { a: { whenBusy: queue } }", "web1", "web2");
        fleet.trigger("web1", "a", "t1");
        fleet.trigger("web2", "a", "t1");
        fleet.advanceSeconds(1);
        fleet.store().forget();

        assertThat(fleet.trigger("web1", "a", "t2")).isEqualTo("queued held");
        assertThat(fleet.trigger("web2", "a", "t2")).isEqualTo("queued recovery");
        fleet.advanceSeconds(100);
        assertThat(fleet.runs()).hasSize(1);

        fleet.exit(0, 0);
        fleet.advanceSeconds(5);
        assertThat(fleet.published("lock-won", "triggerId")).containsExactly("t1", "t2");
    }
}
