package io.github.indexercoordinator.magento.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.lock.RunInfo.Reason;
import io.github.indexercoordinator.magento.plan.HeldLocks;
import io.github.indexercoordinator.magento.plan.IndexerState;
import io.github.indexercoordinator.magento.plan.ShopJobs;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.testing.UnusedRedis;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests when a wait for database session 812, which holds the application locks of the price index, becomes a problem.
 */
final class LockProblemsTest {
    private static final Instant DEFERRED_AT = Instant.parse("2030-01-01T10:00:00Z");

    private final LockSightings sightings = new LockSightings();
    private long session = 812;
    private Reason reason = Reason.TRIGGER;
    private String detail = "magento-locked";
    private Optional<Instant> searchRunsSince = Optional.empty();
    private String priceMarkedAt = "2030-01-01 09:59:00";

    @TempDir
    Path folder;

    private LockProblems after(int seconds) throws Exception {
        Path file = Files.writeString(folder.resolve("c.yaml"), "jobs: { price: { group: g }, search: { group: g } }");
        Configuration configuration =
                new ConfigurationLoader(UnusedRedis.VARIABLES, folder, List.of(), () -> "web1").load(file);
        var held = Map.of("price", new HeldLocks.Lock("price", OptionalLong.of(session)));
        return new LockProblems(
                new ShopJobs(configuration, name -> Future.succeededFuture(deferred(name))),
                new HeldLocks(held, held),
                Map.of(
                        "price",
                        new IndexerState("working", priceMarkedAt),
                        "search",
                        new IndexerState("invalid", "2030-01-01 10:00:00")),
                JsonObject.of("price", DEFERRED_AT.getEpochSecond()),
                sightings,
                DEFERRED_AT.plusSeconds(seconds));
    }

    private LockStatus deferred(String name) {
        Optional<Instant> running = searchRunsSince.filter(since -> name.equals("search"));
        long at = running.orElse(DEFERRED_AT).toEpochMilli();
        RunInfo run = new RunInfo(
                "web1", "id", "", "", reason, 1, "", "", at, RunOutcome.DEFERRED, detail, at, RunInfo.Failures.NONE);
        Ledger none = Ledger.NONE;
        Ledger ledger = new Ledger(
                new LastRun(1, "web1:1:a", 0, run), 1, 1, none.nextTrigger(), none.pause(), Map.of(), Map.of());
        Optional<Holder> holder = running.map(
                since -> new Holder(name, "web1:1:a", Optional.empty(), "redis", Optional.of(run), Optional.empty()));
        return new LockStatus(name, ledger, 0, Map.of("redis", holder), Map.of(), Map.of());
    }

    private static void assertNamesTheSession(List<Problem> problems, String kind) {
        assertThat(problems).singleElement().satisfies(problem -> {
            assertThat(problem.kind()).isEqualTo(kind);
            assertThat(problem.summary()).contains("MySQL session 812", "price");
            assertThat(problem.remedy()).endsWith("KILL 812").doesNotContain("reset");
        });
    }

    @Test
    void waitForAnApplicationLockIsReportedAfterAnHour() throws Exception {
        assertThat(after(3599).ofIndex("search").result().orElseThrow()).isEmpty();
        assertNamesTheSession(after(3600).ofIndex("search").result().orElseThrow(), "index-invalid");
        assertNamesTheSession(after(3600).ofIndex("price").result().orElseThrow(), "view-stuck");
    }

    @Test
    void lockThatOutlivesATakeoverIsReportedAfterAMinute() throws Exception {
        reason = Reason.TAKEOVER;

        assertThat(after(59).ofIndex("price").result().orElseThrow()).isEmpty();
        assertNamesTheSession(after(60).ofIndex("price").result().orElseThrow(), "view-stuck");
    }

    @Test
    void laterManualRebuildIsNotMistakenForADeadNodesLock() throws Exception {
        reason = Reason.TAKEOVER;
        priceMarkedAt = "2030-01-01 10:05:00";

        assertThat(after(600).ofIndex("price").result().orElseThrow()).isEmpty();
    }

    @Test
    void lockProblemStaysOpenDuringARunButNeverNamesTheRunsOwnSession() throws Exception {
        reason = Reason.TAKEOVER;
        assertNamesTheSession(after(60).ofIndex("price").result().orElseThrow(), "view-stuck");
        searchRunsSince = Optional.of(DEFERRED_AT.plusSeconds(89));
        assertNamesTheSession(after(90).ofIndex("price").result().orElseThrow(), "view-stuck");

        // The run has taken the locks, but has marked no index yet.
        session = 813;
        assertThat(after(91).ofIndex("price").result()).isEmpty();
        assertThat(after(120).ofIndex("price").result()).isEmpty();
    }

    @Test
    void indexWithoutADeferredRunGetsNoLockProblem() throws Exception {
        detail = "";

        assertThat(after(3600).ofIndex("search").result()).isEmpty();
    }

    @Test
    void viewBlockedByAnApplicationLockIsReportedAfterAMinute() throws Exception {
        assertThat(after(59).ofView("price")).isEmpty();
        assertThat(after(60).ofView("search")).isEmpty();
        assertNamesTheSession(after(60).ofView("price").stream().toList(), "view-stuck");
    }
}
