package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.VirtualFleet;
import io.github.indexercoordinator.trigger.Trigger;
import io.vertx.core.Promise;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store that responds, but only after a long wait in this node's queue. */
final class BusyStoreTest {
    private final VirtualFleet fleet;
    private final Promise<Void> turn = Promise.promise();
    private final List<String> decisions = new ArrayList<>();

    BusyStoreTest(@TempDir Path folder) throws Exception {
        fleet = new VirtualFleet(folder);
        fleet.start("lock: { ttl: 30s, heartbeat: 10s, killGrace: 5s }\njobs: { a: {} }", "web1");
        fleet.advanceSeconds(20);
        fleet.store().writeReplies = turn.future();
    }

    @Test
    void lateGrantIsRenewedBeforeItsLeaseEnds() {
        trigger("t1");
        fleet.advanceSeconds(18);
        turn.complete();
        fleet.advanceSeconds(60);

        assertThat(decisions).containsExactly("lock-won");
        assertThat(fleet.published("lock-lost", "cause")).isEmpty();
    }

    @Test
    void triggerThatWaitedBehindAnotherIsQueuedDuringRecovery() {
        fleet.store().age = Duration.ZERO;
        trigger("t1");
        trigger("t2");
        fleet.advanceSeconds(3);
        turn.complete();

        assertThat(decisions).containsExactly("queued", "queued");
    }

    private void trigger(String id) {
        fleet.job("web1", "a")
                .trigger(new Trigger("a", Optional.of(id), "test"), event -> decisions.add(event.getString("event")));
    }
}
