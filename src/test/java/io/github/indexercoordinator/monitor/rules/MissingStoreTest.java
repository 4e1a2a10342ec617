package io.github.indexercoordinator.monitor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Installation.Database;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.e2e.Fleet;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.members.Member;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.StoreStatus;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the text of {@code store-down} when some or all nodes cannot reach Redis or an optional MySQL. */
final class MissingStoreTest {
    private static final String HEAD_START = "leaves its runs to the nodes that reach both stores";

    @Test
    void storeDownStatesThatTheNodeLeavesItsRunsToOtherNodes() throws Exception {
        for (String store : List.of("redis", "mysql")) {
            SnapshotBuilder fleet = new SnapshotBuilder("");
            lose(fleet, "web1", store, List.of("web2"));
            String summary = store + " is unreachable from web1, which " + HEAD_START
                    + (store.equals("redis") ? " for up to 30 s" : "") + ": refused";

            assertThat(List.of(seenByWeb1(fleet, store), seenByCommand(fleet, store), seenByCommand(fleet, "")))
                    .allSatisfy(problems -> assertThat(problems)
                            .singleElement()
                            .returns(summary, Problem::summary)
                            .returns(Problem.Severity.WARNING, Problem::severity));
        }
    }

    @Test
    void storeDownMentionsNoHeadStartIfNoOtherNodeHasBothStores() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("");
        lose(fleet, "web1", "mysql", List.of("web1"));
        lose(fleet, "web2", "mysql", List.of());

        assertThat(seenByWeb1(fleet, "mysql"))
                .extracting(Problem::summary)
                .containsExactly("mysql is unavailable to web1, so no run starts until it is back: refused");
        assertThat(seenByCommand(fleet, ""))
                .extracting(Problem::summary)
                .containsExactly("mysql is unreachable from web1, so no run starts until it is back: refused");
    }

    @Test
    void readerWithoutAnyStoreReportsOnlyItsOwnOutage() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("");
        fleet.observer = fleet.build().liveNodes().get(0).report();
        fleet.storeError = Optional.of("refused");
        assertThat(fleet.report().problems())
                .extracting(Problem::summary)
                .containsExactly("redis is unavailable to web1, which starts no job: refused");

        fleet.observer = Optional.empty();
        assertThat(fleet.report().problems())
                .extracting(Problem::summary)
                .containsExactly("redis is unavailable to this host, which starts no job: refused");
    }

    @Test
    void storeDownMentionsNoHeadStartWithRedlockOrRequiredMysql() {
        StoreStatus requiredMysql = new StoreStatus("mysql", true, Optional.empty(), Optional.empty());
        List<List<StoreStatus>> setups = List.of(
                List.of(store("redis", "redis"), requiredMysql),
                List.of(store("redis-1", "redis-1"), store("redis-2", ""), store("redis-3", "")));

        assertThat(setups)
                .allSatisfy(stores -> assertThat(
                                StoreDownRule.seenFrom("web1", stores, List.of("web2"), SnapshotBuilder.NOW))
                        .singleElement()
                        .satisfies(problem -> assertThat(problem.summary()).doesNotContain(HEAD_START)));
    }

    @Test
    void mysqlOutageReplacesTheOverdueProblemsOfMagentoJobs() throws Exception {
        SnapshotBuilder fleet = overdueIndexer("");
        assertThat(seenByCommand(fleet, "")).extracting(Problem::kind).containsExactly("overdue");
        lose(fleet, "web1", "mysql", List.of());
        lose(fleet, "web2", "mysql", List.of());

        assertThat(List.of(seenByWeb1(fleet, "mysql"), seenByCommand(fleet, "mysql"), seenByCommand(fleet, "")))
                .allSatisfy(problems -> assertThat(problems)
                        .singleElement()
                        .returns(Problem.Severity.CRITICAL, Problem::severity)
                        .satisfies(problem -> assertThat(problem.summary()).contains("Magento's jobs wait")));
    }

    @Test
    void magentosJobsWaitOnlyIfNoneOfTheirNodesReachesMysql() throws Exception {
        SnapshotBuilder anywhere = overdueIndexer("");
        assertThat(seenByCommand(anywhere, "mysql"))
                .extracting(Problem::summary)
                .contains("mysql is unreachable from this host: refused");
        lose(anywhere, "web1", "mysql", List.of("web2"));
        assertThat(seenByWeb1(anywhere, "mysql"))
                .map(problem -> problem.kind() + " " + problem.severity())
                .containsExactly("overdue CRITICAL", "store-down WARNING");

        SnapshotBuilder pinned = overdueIndexer(", nodes: [web1]");
        lose(pinned, "web1", "mysql", List.of("web2"));
        assertThat(seenByWeb1(pinned, "mysql"))
                .map(problem -> problem.kind() + " " + problem.severity())
                .containsExactly("store-down CRITICAL");
    }

    @Test
    void queuedRunIsPolledOnlyWhileAnotherNodeLacksRedisAndTheJobCanStart() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("");
        lose(fleet, "web2", "redis", List.of("web1"));
        assertThat(fleet.build().queuedWithoutEvent()).isEmpty();

        fleet.ledgerChange = ledger -> new Ledger(
                ledger.last(),
                Long.MAX_VALUE,
                ledger.settledFence(),
                ledger.nextTrigger(),
                ledger.pause(),
                Map.of(),
                Map.of());
        assertThat(fleet.build().queuedWithoutEvent()).containsExactly("price");

        lose(fleet, "web2", "mysql", List.of("web1"));
        assertThat(fleet.build().queuedWithoutEvent()).isEmpty();

        lose(fleet, "web2", "redis", List.of("web1"));
        fleet.running(Duration.ofSeconds(5), Duration.ofSeconds(50));
        assertThat(fleet.build().queuedWithoutEvent()).isEmpty();
    }

    private static SnapshotBuilder overdueIndexer(String settings) throws Exception {
        Configuration shop = Fleet.shopConfiguration(
                "web1",
                new Database("unused", "shop", "magento", new Secret("")),
                "indexers: { price: { expectEvery: 1m" + settings + " } }");
        SnapshotBuilder fleet = new SnapshotBuilder(shop);
        fleet.ran("web1", "cli", "succeeded", Duration.ofMinutes(30));
        return fleet;
    }

    private static void lose(SnapshotBuilder fleet, String node, String store, List<String> withAllStores) {
        List<JsonObject> problems =
                StoreDownRule.seenFrom(node, stores(store), withAllStores, SnapshotBuilder.NOW).stream()
                        .map(Problem::toJson)
                        .toList();
        fleet.node(node, Duration.ZERO, fleet.configuration, JsonObject.of("problems", new JsonArray(problems)));
    }

    private static List<Problem> seenByWeb1(SnapshotBuilder fleet, String down) {
        return problems(
                fleet.build(), down, Optional.of(fleet.build().liveNodes().get(0)));
    }

    private static List<Problem> seenByCommand(SnapshotBuilder fleet, String down) {
        return problems(fleet.build(), down, Optional.empty());
    }

    private static List<Problem> problems(FleetSnapshot fleet, String down, Optional<Member> reader) {
        return HealthRules.evaluate(new FleetSnapshot(
                        fleet.at(),
                        fleet.configuration(),
                        fleet.database(),
                        stores(down),
                        fleet.jobs(),
                        fleet.sharedLocks(),
                        fleet.nodes(),
                        reader.flatMap(Member::report),
                        fleet.skipped(),
                        fleet.silences(),
                        fleet.removed()))
                .problems();
    }

    private static List<StoreStatus> stores(String down) {
        return Stream.of("redis", "mysql").map(name -> store(name, down)).toList();
    }

    private static StoreStatus store(String name, String down) {
        return name.equals(down)
                ? new StoreStatus(
                        name, false, Optional.of(SnapshotBuilder.NOW.minusSeconds(60)), Optional.of("refused"))
                : new StoreStatus(name, false, Optional.empty(), Optional.empty());
    }
}
