package io.github.indexercoordinator.magento.plan;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.event.TriggerOrigin;
import io.github.indexercoordinator.indexer.RunPlan;
import io.github.indexercoordinator.indexer.RunPlan.Next;
import io.github.indexercoordinator.indexer.RunResult;
import io.github.indexercoordinator.indexer.RunStart;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.lock.RunInfo.Reason;
import io.vertx.core.Future;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the sequence of commands in a reindex run, without starting processes. */
final class ReindexPlanTest {
    private static final Instant NOW = Instant.parse("2026-11-30T10:00:00.400Z");
    private static final String SUCCESS = "Product Price index has been rebuilt successfully in 00:00:01";
    private static final List<String> REINDEX = List.of("bin/magento", "indexer:reindex", "price");

    private final Map<String, IndexerState> states =
            new HashMap<>(Map.of("price", new IndexerState("valid", "2026-11-30 09:00:00")));
    private final Map<String, IndexerState> views = new HashMap<>();
    private CronJobs jobs = new CronJobs(2, 0, false, "");
    private HeldLocks held = HeldLocks.NONE;
    private boolean readOnly;
    private Optional<List<String>> script = Optional.empty();
    private String source = "redis";
    private List<RunInfo> lastRuns = List.of();

    private ReindexPlan plan(RunInfo before) {
        return plan(REINDEX, before);
    }

    /**
     * Returns the start of a run of the job {@code price}.
     *
     * @param before the job's previous run, or {@code RunInfo.NONE}
     */
    private RunStart run(RunInfo before) {
        String previous = before.equals(RunInfo.NONE) ? "" : "bbbb";
        RunInfo info = new RunInfo(
                "web1",
                "",
                source,
                "",
                Reason.TRIGGER,
                1,
                previous,
                before.node(),
                NOW.toEpochMilli(),
                RunOutcome.NONE,
                "",
                0,
                RunInfo.Failures.NONE);
        return new RunStart(
                "price",
                new LastRun(7, "web1:1:aaaa", 1, info),
                new LastRun(6, "web2:1:bbbb", 1, before),
                info.origin() == TriggerOrigin.REINDEX_REQUIRED);
    }

    private ReindexPlan plan(List<String> words, RunInfo before) {
        return new ReindexPlan(
                run(before),
                ReindexCommand.in(words).orElseThrow(),
                Set.of("search"),
                id -> id.equals("price") ? List.of("price", "search") : List.of(id),
                others -> Future.succeededFuture(lastRuns),
                new Shop(),
                script,
                Clock.fixed(NOW, ZoneOffset.UTC),
                new Random(1));
    }

    /** An in-memory fake of the shop's database. */
    private final class Shop implements IndexerStates {
        @Override
        public Future<Optional<Map<String, IndexerState>>> of(Set<String> indexers) {
            return Future.succeededFuture(Optional.of(Map.copyOf(states)));
        }

        @Override
        public Future<Map<String, IndexerState>> ofViews(Set<String> indexers) {
            return Future.succeededFuture(Map.copyOf(views));
        }

        @Override
        public Future<Void> unmark(Map<String, IndexerState> indexers, Map<String, IndexerState> ofViews) {
            if (readOnly) {
                return Future.failedFuture("UPDATE command denied");
            }
            indexers.forEach((id, state) -> states.replace(id, state, new IndexerState("invalid", state.updated())));
            ofViews.forEach((id, state) -> views.replace(id, state, new IndexerState("idle", state.updated())));
            return Future.succeededFuture();
        }

        @Override
        public Future<HeldLocks> heldLocks() {
            return Future.succeededFuture(held);
        }

        @Override
        public Future<CronJobs> cronSince(Instant moment) {
            return Future.succeededFuture(jobs);
        }
    }

    private static Next command(String... words) {
        return new Next.Command(List.of(words), Duration.ZERO);
    }

    private void built(String indexer) {
        states.put(indexer, new IndexerState("valid", "2026-11-30 10:00:05"));
    }

    @Test
    void reindexThatUpdatesTheIndexerStateSucceeds() {
        ReindexPlan plan = plan(RunInfo.NONE);
        assertEquals(
                command("bin/magento", "indexer:reindex", "price"), plan.begin().result());
        plan.onOutput(SUCCESS);
        built("price");
        assertEquals(
                new Next.Done(new RunResult(0, true, Optional.empty(), List.of())),
                plan.ended(0).result());
    }

    @Test
    void reportedSuccessWithoutARebuildIsRetriedAndFailsAsANoOp() {
        ReindexPlan plan = plan(RunInfo.NONE);
        assertEquals(
                command("bin/magento", "indexer:reindex", "price"), plan.begin().result());
        for (int i = 0; i < 4; i++) {
            plan.onOutput(SUCCESS);
            assertEquals(REINDEX, words(plan.ended(0).result()));
        }
        plan.onOutput(SUCCESS);
        assertEquals(
                new Next.Done(new RunResult(0, false, Optional.of("no-op"), List.of())),
                plan.ended(0).result());
    }

    @Test
    void dependentThatAnotherProcessWasBuildingIsReindexedSeparately() {
        ReindexPlan plan = plan(RunInfo.NONE);
        assertEquals(REINDEX, words(plan.begin().result()));
        plan.onOutput(SUCCESS);
        plan.onOutput("Catalog Search index has been rebuilt successfully in 00:00:00");
        built("price");
        states.put("search", new IndexerState("working", "2026-11-30 10:00:04"));
        assertEquals(
                List.of("bin/magento", "indexer:reindex", "search"),
                words(plan.ended(0).result()));
        plan.onOutput("Catalog Search index has been rebuilt successfully in 00:00:20");
        built("search");
        assertEquals(
                new Next.Done(new RunResult(0, true, Optional.empty(), List.of())),
                plan.ended(0).result());
    }

    private static List<String> words(Next next) {
        return ((Next.Command) next).words();
    }

    @Test
    void reindexRequiredTriggerRebuildsOnlyInvalidIndexes() {
        source = TriggerOrigin.REINDEX_REQUIRED.source();
        states.put("stock", new IndexerState("invalid", "2026-11-30 09:00:00"));
        assertEquals(
                List.of("bin/magento", "indexer:reindex", "stock"),
                words(plan(RunInfo.NONE).begin().result()));
        built("stock");
        assertEquals(
                new Next.Done(new RunResult(0, true, Optional.empty(), List.of())),
                plan(RunInfo.NONE).begin().result(),
                "another run has built it");
    }

    @Test
    void busyIndexerIsPolledInsteadOfRebuildingItsDependents() {
        states.put("price", new IndexerState("working", "2026-11-30 09:00:00"));
        ReindexPlan plan = plan(RunInfo.NONE);
        assertThat(words(plan.begin().result())).isEqualTo(REINDEX);
        plan.onOutput("Product Price index is locked by another reindex process. Skipping.");
        assertThat(words(plan.ended(1).result())).containsExactly("bin/magento", "indexer:status", "price");
        plan.onOutput("| price | Product Price | Processing | Schedule |");
        assertThat(words(plan.ended(0).result())).contains("indexer:status");
        plan.onOutput("| price | Product Price | Reindex required | Schedule |");
        assertThat(words(plan.ended(0).result())).isEqualTo(REINDEX);
    }

    @Test
    void rebuildPassThatDiesIsRestartedOnce() {
        source = TriggerOrigin.REINDEX_REQUIRED.source();
        script = Optional.of(PhpScript.REINDEX_INVALID.command(List.of("php8.3"), List.of()));
        ReindexPlan plan = plan(RunInfo.NONE);
        assertThat(words(plan.begin().result())).startsWith("php8.3", "-r");
        assertThat(words(plan.ended(137).result())).startsWith("php8.3", "-r");
        assertThat(plan.ended(137).result()).isEqualTo(new Next.Done(RunResult.of(137)));
    }

    @Test
    void retryOfATriggeredRebuildLeavesOutWhatTheScriptHasRebuilt() {
        script = Optional.of(List.of("php"));
        ReindexPlan plan = plan(RunInfo.NONE);
        assertThat(words(plan.begin().result())).contains("--rebuild=price", "--rebuilt=");
        String results = Base64.getEncoder().encodeToString("{\"rebuilt\":[\"price\"]}".getBytes(UTF_8));
        plan.onOutput("search: error: 1213 Deadlock found");
        plan.onOutput(RunPlan.CONTROL_PREFIX + "last 0 " + results + "]");

        assertThat(words(plan.ended(1).result())).contains("--rebuild=price", "--rebuilt=price");
    }

    @ParameterizedTest
    @CsvSource({
        "bin/magento, php",
        "nice bin/magento, nice php",
        "/opt/php8.3 -d memory_limit=4G -f bin/magento, /opt/php8.3 -d memory_limit=4G",
        "magerun,"
    })
    void phpInterpreterIsDerivedFromTheReindexCommand(String program, String expected) {
        ReindexCommand command = ReindexCommand.in(List.of((program + " indexer:reindex price").split(" ")))
                .orElseThrow();
        assertThat(command.interpreter(List.of("php")).map(php -> String.join(" ", php)))
                .isEqualTo(Optional.ofNullable(expected));
    }

    @Test
    void indexCronFailsWithoutADatabase() {
        ViewsPlan plan =
                new ViewsPlan(run(RunInfo.NONE), List.of("php"), Set.of(), List.of(), IndexerStates.UNKNOWN, () -> {});
        assertThat(plan.ended(0).result())
                .isEqualTo(new Next.Done(new RunResult(0, false, Optional.of("no-database"), List.of())));
    }

    @Test
    void eachAttemptIsJudgedOnlyByItsOwnOutput() {
        ReindexPlan plan = plan(RunInfo.NONE);
        assertEquals(
                command("bin/magento", "indexer:reindex", "price"), plan.begin().result());
        plan.onOutput("1213 Deadlock found");
        Next again = plan.ended(1).result();
        assertEquals(REINDEX, ((Next.Command) again).words());
        plan.onOutput(SUCCESS);
        built("price");
        assertEquals(
                new Next.Done(new RunResult(0, true, Optional.empty(), List.of())),
                plan.ended(0).result());
    }

    @Test
    void reindexStartsInALaterSecondThanTheLastBuild() {
        states.put("price", new IndexerState("valid", "2026-11-30 10:00:00"));
        assertEquals(
                new Next.Command(REINDEX, Duration.ofMillis(600)),
                plan(RunInfo.NONE).begin().result());
    }

    @Test
    void reindexWaitsUntilTheApplicationLocksOfItsIndexesAreFree() {
        held = new HeldLocks(Map.of("search", new HeldLocks.Lock("search", OptionalLong.empty())), Map.of());
        ReindexPlan plan = plan(RunInfo.NONE);
        assertThat(((Next.Command) plan.begin().result()).words()).contains("indexer:status");
        assertThat(((Next.Command) plan.ended(0).result()).words()).contains("indexer:status");

        held = HeldLocks.NONE;

        assertThat(((Next.Command) plan.ended(0).result()).words()).isEqualTo(REINDEX);
    }

    @Test
    void indexesLeftWorkingByTheKilledRunAreResetAndRebuilt() {
        states.put("price", new IndexerState("working", "2026-11-30 09:59:00"));
        states.put("search", new IndexerState("working", "2026-11-30 09:59:30"));
        ReindexPlan plan = plan(killed());
        assertEquals(
                command("bin/magento", "indexer:reindex", "price", "search"),
                plan.begin().result());
        assertEquals(new IndexerState("invalid", "2026-11-30 09:59:30"), states.get("search"));
        plan.onOutput(SUCCESS);
        built("price");
        built("search");
        assertEquals(
                new Next.Done(new RunResult(0, true, Optional.empty(), List.of("price", "search"))),
                plan.ended(0).result());
    }

    @Test
    void indexLeftWorkingByAnotherJobOfTheGroupIsRebuilt() {
        states.put("search", new IndexerState("working", "2026-11-30 09:59:30"));
        assertEquals(REINDEX, words(plan(RunInfo.NONE).begin().result()), "it may be anybody's");
        lastRuns = List.of(killed());
        assertEquals(
                List.of("bin/magento", "indexer:reindex", "price", "search"),
                words(plan(RunInfo.NONE).begin().result()));
    }

    @Test
    void staleMarksThatCannotBeResetAreNotReportedAsRepaired() {
        readOnly = true;
        states.put("price", new IndexerState("working", "2026-11-30 09:59:00"));
        ReindexPlan plan = plan(killed());
        assertEquals(REINDEX, words(plan.begin().result()));
        assertEquals(
                new Next.Done(new RunResult(255, false, Optional.empty(), List.of())),
                plan.ended(255).result());
    }

    @Test
    void cronRunResetsStaleMarksAndSucceedsWithExitCodeZero() {
        List<String> cron = List.of("php", "bin/magento", "cron:run", "--group", "index", "-v");
        states.put("price", new IndexerState("working", "2026-11-30 09:59:00"));
        views.put("stock", new IndexerState("working", "2026-11-30 09:59:00"));
        views.put("grid", new IndexerState("idle", "2026-11-30 09:59:00"));
        ReindexPlan plan = plan(cron, killed());
        assertEquals(cron, words(plan.begin().result()));
        assertEquals("idle", Objects.requireNonNull(views.get("stock")).status());
        assertEquals(
                new Next.Done(new RunResult(0, true, Optional.empty(), List.of("price", "stock"))),
                plan.ended(0).result());
    }

    @Test
    void viewsLeftWorkingByAKilledPassAreResetBeforeTheNextPass() {
        views.put("grid", new IndexerState("working", "2026-11-30 09:59:00"));
        ViewsPlan plan = new ViewsPlan(run(killed()), List.of("php"), Set.of("stock"), List.of(), new Shop(), () -> {});
        assertThat(words(plan.begin().result())).startsWith("php", "--flag=pass_price");
        views.put("stock", new IndexerState("working", "2026-11-30 10:00:01"));
        Next.Repair repair = (Next.Repair) plan.ended(137).result();
        assertEquals("working", Objects.requireNonNull(views.get("stock")).status());
        assertThat(words(repair.action().apply(text -> "***").result()))
                .startsWith("php", "--after-crash", PassDeath.option("***"));
        assertEquals("idle", Objects.requireNonNull(views.get("stock")).status());
        assertEquals(
                new Next.Done(new RunResult(137, false, Optional.empty(), List.of("grid", "stock"))),
                plan.ended(137).result());
    }

    @Test
    void viewUpdateThatMeetsCronIsDeferred() {
        ViewsPlan plan = new ViewsPlan(run(RunInfo.NONE), List.of("php"), Set.of(), List.of(), new Shop(), () -> {});
        assertThat(words(plan.begin().result())).startsWith("php");
        String results = Base64.getEncoder().encodeToString("{\"deferred\":true}".getBytes(UTF_8));
        plan.onOutput(RunPlan.CONTROL_PREFIX + "last 1 " + results + "]");

        RunResult result = ((Next.Done) plan.ended(0).result()).result();

        assertThat(result.deferred()).isTrue();
        assertThat(result.detail()).contains("magento-locked");
    }

    @Test
    void runWhosePassDoesNotReportStillListsItsRepairs() {
        views.put("price", new IndexerState("working", "2026-11-30 09:59:00"));
        states.putAll(views);
        script = Optional.of(PhpScript.REINDEX_INVALID.command(List.of("php"), List.of()));
        RunPlan update = new ViewsPlan(run(killed()), List.of("php"), Set.of("price"), List.of(), new Shop(), () -> {});

        assertThat(List.of(update, plan(killed()))).allSatisfy(plan -> {
            assertThat(words(plan.begin().result())).startsWith("php");
            RunResult result = ((Next.Done) plan.ended(75).result()).result();

            assertThat(result.detail().orElseThrow()).contains("did not report");
            assertThat(result.repaired()).containsExactly("price");
        });
    }

    @Test
    void reindexDoesNotResetViewsThatAreMarkedWorking() {
        views.put("price", new IndexerState("working", "2026-11-30 09:59:00"));
        assertEquals(REINDEX, words(plan(killed()).begin().result()));
        assertEquals("working", Objects.requireNonNull(views.get("price")).status());
    }

    @Test
    void cronRunFailsIfACronJobFailsOrCronIsDisabled() {
        jobs = new CronJobs(2, 0, true, "no such table");
        assertEquals(Optional.of("job-failed"), cronFailureDetail("Ran jobs by schedule."));
        jobs = CronJobs.UNKNOWN;
        assertEquals(Optional.of("cron-disabled"), cronFailureDetail("Cron is disabled. Jobs were not run."));
        assertEquals(Optional.empty(), cronFailureDetail("Ran jobs by schedule."));
    }

    @Test
    void cronRunIsRetriedIfAnotherProcessHoldsItsJobs() {
        jobs = new CronJobs(0, 2, false, "");
        List<String> cron = List.of("bin/magento", "cron:run", "--group=index");
        ReindexPlan plan = plan(cron, RunInfo.NONE);
        assertEquals(cron, words(plan.begin().result()));
        assertEquals(cron, words(plan.ended(0).result()));
        jobs = new CronJobs(2, 0, false, "");
        assertEquals(
                new Next.Done(new RunResult(0, true, Optional.empty(), List.of())),
                plan.ended(0).result());
    }

    private Optional<String> cronFailureDetail(String output) {
        ReindexPlan plan = plan(List.of("bin/magento", "cron:run", "--group=index"), RunInfo.NONE);
        assertEquals("cron:run", words(plan.begin().result()).get(1));
        plan.onOutput(output);
        return ((Next.Done) plan.ended(0).result()).result().detail();
    }

    private static RunInfo killed() {
        long start = Instant.parse("2026-11-30T09:58:00Z").toEpochMilli();
        return new RunInfo(
                "web2",
                "",
                "redis",
                "",
                Reason.TRIGGER,
                1,
                "",
                "",
                start,
                RunOutcome.NONE,
                "",
                0,
                RunInfo.Failures.NONE);
    }
}
