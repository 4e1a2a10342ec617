package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.JobPolicy;
import io.github.indexercoordinator.config.MaskFile;
import io.github.indexercoordinator.config.Redactor;
import io.github.indexercoordinator.config.WhenBusy;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.guard.CommandStartException;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.testing.SilenceableStore;
import io.github.indexercoordinator.testing.VirtualTime;
import io.github.indexercoordinator.trigger.Trigger;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests how a {@link JobWorker} handles false or late events, stops, restarts and reconnects. */
final class JobWorkerTest {
    private static final Duration TTL = Duration.ofSeconds(60);

    private final VirtualTime time = new VirtualTime();
    private final SilenceableStore store =
            new SilenceableStore("redis", () -> time.now().toNanos() / 1000);
    private final JobWorker worker = new JobWorker(settings(List.of()), resources(), time, Runnable::run);

    private static IndexerSettings settings(List<String> groups) {
        return new IndexerSettings(
                "price",
                List.of("true"),
                "/",
                Duration.ZERO,
                TTL,
                Duration.ofSeconds(10),
                Duration.ZERO,
                Duration.ofSeconds(1),
                Map.of(),
                groups,
                WhenBusy.SKIP,
                List.of(),
                0,
                JobPolicy.DEFAULT);
    }

    private RunResources resources() {
        EventJson json = new EventJson("web1");
        int[] tokens = {0};
        return new RunResources(
                "web1",
                new LockStores(List.of(new LockStores.Member(store, false, Duration.ofSeconds(1)))),
                (command, term, output) -> {
                    throw CommandStartException.mishap("no command is started here");
                },
                time,
                () -> Instant.ofEpochMilli(time.now().toMillis()),
                (event, publishedByStore) -> {},
                json,
                store -> () -> {},
                () -> "web1:1:%016d".formatted(tokens[0]++),
                new Random(1),
                lock -> lock,
                Duration.ofHours(12),
                true,
                0,
                new RunOutputs(time),
                new Redactor(),
                anyJob -> CompletableFuture.completedFuture(MaskFile.NONE),
                Optional.empty(),
                RunPlans.ONE_COMMAND,
                RunTracker.NONE,
                JobPeers.none(),
                /* hostIsClosing= */ () -> false);
    }

    @Test
    void falseLockWonEventsDoNotStopThePollingOfTheStore() {
        worker.start();
        for (int i = 0; i < 20; i++) {
            worker.onEvent(new JsonObject().put("event", "lock-won").put("indexer", "price"));
            time.advance(TTL.dividedBy(2));
        }
        int requests = store.requests.get();
        assertTrue(requests >= 2, () -> "in 10 ttls the store was asked " + requests + " times");
    }

    @Test
    void stopReleasesALockWhoseGrantResponseWasLost() {
        store.answersLost = true;
        worker.trigger(new Trigger("price", Optional.of("t-1"), "test"), decision -> {});
        assertEquals("web1:1:0000000000000000", store.owner("price"));
        store.answersLost = false;
        Future<Void> drained = worker.stop();
        assertTrue(drained.succeeded());
        assertEquals("", store.owner("price"));
    }

    @Test
    void restartedNodeTakesOverWhenTheLeaseEnds() {
        store.running("price", "web1:2:0000000000000000", Duration.ofSeconds(5), Duration.ofSeconds(30));
        worker.start();
        time.advance(Duration.ofSeconds(29));
        assertEquals("web1:2:0000000000000000", store.owner("price"));
        time.advance(Duration.ofSeconds(2));
        assertTrue(hasRun());
    }

    @Test
    void firstSubscriptionDoesNotPostponeAPendingRunByATtl() {
        store.running("price", "web1:2:0000000000000000", Duration.ofSeconds(5), Duration.ofSeconds(1));
        worker.start();
        time.advance(Duration.ofSeconds(5));
        worker.onReconnected("redis");

        // A live holder still gets one heartbeat plus the command timeout to restore a lost lock.
        time.advance(Duration.ofSeconds(10));
        assertFalse(hasRun());
        time.advance(Duration.ofSeconds(2));
        assertTrue(hasRun());
    }

    @Test
    void interruptedRunGoesBeforeJobsOfItsGroupThatHaveRunSince() {
        time.advance(Duration.ofHours(2));
        Duration left = Duration.ofSeconds(30);
        long died = time.now().minusSeconds(60).toNanos() / 1000;
        store.setLedger("price", new JsonObject().put("fence", died).put("wanted", died));
        IndexerSettings settings = settings(List.of("catalog"));
        store.setLock(settings.lockNames().get(1), "web2:1:0000000000000000", left);
        JobWorker one = new JobWorker(settings, resources(), time, Runnable::run);
        one.start();
        time.advance(left);
        one.onEvent(new JsonObject()
                .put("event", "released")
                .put("indexer", "stock")
                .put("outcome", "succeeded")
                .put("fence", time.now().minus(left).toNanos() / 1000)
                .put("heldMs", left.toMillis()));
        time.advance(Duration.ofMillis(20));
        assertTrue(hasRun());
    }

    @Test
    void runKnownToBeDeadIsRepeatedAtOnceDespiteReconnects() {
        String dead = "web1:2:0000000000000000";
        store.running("price", dead, Duration.ofSeconds(5), TTL);
        worker.start();
        worker.onReconnected("redis");
        assertThat(new LockOperations(resources().stores())
                        .expire(List.of("price"), dead)
                        .result())
                .isTrue();

        worker.onLockExpired("price", dead);
        worker.onReconnected("redis");
        time.advance(Duration.ofMillis(10));

        assertThat(hasRun()).isTrue();
    }

    @Test
    void aLateEventDoesNotPostponeATakeover() {
        store.running("price", "web2:2:0000000000000000", Duration.ofSeconds(5), TTL);
        worker.start();
        time.advance(Duration.ofSeconds(55));

        worker.onEvent(JsonObject.of("event", "lock-won", "indexer", "price", "late", true));
        time.advance(Duration.ofSeconds(6));

        assertThat(hasRun()).isTrue();
    }

    private boolean hasRun() {
        return new JsonObject(store.ledger("price")).getString("run", "").startsWith("web1:1:");
    }
}
