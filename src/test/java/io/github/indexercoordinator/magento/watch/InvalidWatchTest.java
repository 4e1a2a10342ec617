package io.github.indexercoordinator.magento.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.JobPolicy;
import io.github.indexercoordinator.config.WhenBusy;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.magento.plan.HeldLocks;
import io.github.indexercoordinator.magento.plan.IndexerState;
import io.github.indexercoordinator.magento.plan.IndexerStates;
import io.github.indexercoordinator.magento.plan.RebuildOrder;
import io.github.indexercoordinator.magento.plan.RebuildWaits;
import io.github.indexercoordinator.testing.UnusedRedis;
import io.github.indexercoordinator.trigger.Trigger;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests which jobs {@link InvalidWatch} triggers. The indexers {@code rule}, {@code price} and {@code search} share a
 * group, and {@code grid} has its own group.
 */
final class InvalidWatchTest {
    private static final Instant NOW = Instant.parse("2026-11-30T10:00:20Z");

    private final Map<String, IndexerState> states = new HashMap<>();
    private final Set<String> held = new HashSet<>();
    private final Map<String, HeldLocks.Lock> lockedInMagento = new HashMap<>();
    private final Set<String> paused = new HashSet<>();
    private final Map<String, RunInfo> last = new HashMap<>();
    private final List<String> triggered = new ArrayList<>();
    private final InvalidWatch watch = new InvalidWatch(
            List.of(indexer("rule", "g"), indexer("price", "g"), indexer("search", "g"), indexer("grid", "grid")),
            new RebuildOrder.Shop(
                    id -> id.equals("grid") ? Set.of("grid") : Set.of("rule", "price", "search"), List::of, List.of()),
            new Shop(),
            new RebuildWaits(),
            lock -> Future.succeededFuture(status(lock)),
            this::sendTrigger,
            Clock.fixed(NOW, ZoneOffset.UTC));

    static IndexerSettings indexer(String id, String group) {
        return new IndexerSettings(
                id,
                List.of("bin/magento", "indexer:reindex", id),
                "/",
                Duration.ZERO,
                Duration.ofSeconds(60),
                Duration.ofSeconds(10),
                Duration.ZERO,
                Duration.ZERO,
                Map.of(),
                List.of(group),
                WhenBusy.SKIP,
                List.of(),
                0,
                JobPolicy.DEFAULT);
    }

    private LockStatus status(String lock) {
        Ledger ledger = new Ledger(
                new LastRun(1, "web1:1:aaaa", 0, last.getOrDefault(lock, RunInfo.NONE)),
                0,
                0,
                Ledger.NONE.nextTrigger(),
                Ledger.NONE.pause(),
                Map.of(),
                Map.of());
        Holder holder = new Holder(lock, "web1:1:aaaa", Optional.empty(), "redis", Optional.empty(), Optional.empty());
        return new LockStatus(
                lock,
                ledger,
                0,
                Map.of("redis", held.contains(lock) ? Optional.of(holder) : Optional.empty()),
                Map.of(),
                Map.of());
    }

    private Future<JsonObject> sendTrigger(Trigger trigger) {
        triggered.add(trigger.job() + " " + trigger.id().orElse(""));
        return Future.succeededFuture(
                new JsonObject().put("reason", paused.contains(trigger.job()) ? "paused" : "trigger"));
    }

    private void marked(String status, String... ids) {
        for (String id : ids) {
            states.put(id, new IndexerState(status, "2026-11-30 09:00:05"));
        }
    }

    private List<String> poll() {
        triggered.clear();
        assertTrue(watch.poll().succeeded());
        return List.copyOf(triggered);
    }

    @Test
    void deferredRebuildIsTriggeredAgainOnlyWhenTheLockIsFree() {
        marked("invalid", "search");
        last.put(
                "search",
                LastRun.NONE
                        .ended(RunOutcome.DEFERRED, "magento-locked", NOW.toEpochMilli())
                        .info());
        lockedInMagento.put("price", new HeldLocks.Lock("price", OptionalLong.empty()));
        assertThat(poll()).isEmpty();

        lockedInMagento.clear();
        marked("valid", "search");
        assertThat(poll()).singleElement().asString().startsWith("search");
    }

    @Test
    void firstInvalidIndexerOfEachGroupIsTriggered() {
        marked("invalid", "price", "search", "grid");
        marked("valid", "rule");
        assertEquals(List.of("price 2026-11-30T10:00Z", "grid 2026-11-30T10:00Z"), poll());
    }

    @Test
    void indexerOfALockedGroupIsNotTriggered() {
        marked("invalid", "price", "grid");
        held.add("group.g");
        assertEquals(List.of("grid 2026-11-30T10:00Z"), poll());
    }

    @Test
    void pausedIndexerDoesNotBlockTheRebuildOfOtherIndexers() {
        marked("invalid", "rule", "price");
        paused.add("rule");
        assertEquals(List.of("rule 2026-11-30T10:00Z", "price 2026-11-30T10:00Z"), poll());
    }

    @Test
    void markOfAKilledRunTriggersItsJobButAForeignMarkDoesNot() {
        marked("working", "search", "grid");
        long begun = Instant.parse("2026-11-30T09:00:00Z").toEpochMilli();
        RunInfo failed = RunInfo.exec("web1").withStart(begun);
        last.put("price", failed);
        assertEquals(List.of("price 2026-11-30T10:00Z"), poll());
    }

    private final class Shop implements IndexerStates {
        @Override
        public Future<HeldLocks> heldLocks() {
            return Future.succeededFuture(new HeldLocks(lockedInMagento, Map.of()));
        }

        @Override
        public Future<Optional<Map<String, IndexerState>>> of(Set<String> indexers) {
            return Future.succeededFuture(Optional.of(states));
        }

        @Override
        public Future<Void> unmark(Map<String, IndexerState> indexers, Map<String, IndexerState> views) {
            return Future.failedFuture("the watch changes nothing");
        }
    }

    @Test
    void extensionIndexersAreQueuedOnceBehindTheCatalogRebuild() {
        marked("invalid", "feed", "words", "price");
        InvalidWatch extended = new InvalidWatch(
                List.of(indexer("words", "catalog"), indexer("feed", "catalog"), indexer("price", "catalog")),
                new RebuildOrder.Shop(Set::of, List::of, List.of("feed", "words")),
                new Shop(),
                new RebuildWaits(),
                lock -> Future.succeededFuture(status(lock)),
                trigger -> sendTrigger(trigger).onSuccess(decision -> held.add("group.catalog")),
                () -> NOW);

        assertThat(extended.poll().compose(first -> extended.poll()).succeeded())
                .isTrue();

        assertThat(triggered)
                .map(line -> line.substring(0, line.indexOf(' ')))
                .containsExactly("price", "feed", "words");
    }

    @Test
    void extensionIndexerWaitsForACatalogIndexOutsideItsGroup() {
        marked("invalid", "feed", "catalog_product_flat");
        InvalidWatch extended = new InvalidWatch(
                List.of(indexer("feed", "catalog"), indexer("catalog_product_flat", "flat")),
                new RebuildOrder.Shop(Set::of, List::of, List.of("feed")),
                new Shop(),
                new RebuildWaits(),
                lock -> Future.succeededFuture(status(lock)),
                this::sendTrigger,
                () -> NOW);

        assertThat(extended.poll().succeeded()).isTrue();

        assertThat(triggered).containsExactly("catalog_product_flat 2026-11-30T10:00Z");
    }

    @Test
    void disabledIndexerIsNotTriggered(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("c.yaml"), """
                defaults: { command: [bin/magento, "indexer:reindex", "{indexer}"] }
                jobs: { rule: { enabled: false }, price: {} }
                """);
        Configuration configuration =
                new ConfigurationLoader(UnusedRedis.VARIABLES, folder, List.of(), () -> "web1").load(file);
        marked("invalid", "rule", "price");
        InvalidWatch configured = new InvalidWatch(
                configuration.indexers().values(),
                new RebuildOrder.Shop(Set::of, List::of, List.of()),
                new Shop(),
                new RebuildWaits(),
                lock -> Future.succeededFuture(status(lock)),
                this::sendTrigger,
                () -> NOW);

        assertThat(configured.poll().succeeded()).isTrue();
        assertThat(triggered).containsExactly("price 2026-11-30T10:00Z");
    }
}
