package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;
import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.poll.FleetReader;
import io.github.indexercoordinator.node.Servers;
import io.github.indexercoordinator.store.migration.MigratingStore;
import io.github.indexercoordinator.testing.LogCapture;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the current version reads the data that real nodes of earlier releases stored, without loss. */
@Tag("gate")
final class StoredDataIT {
    @AutoClose
    private final TestStores stores = new TestStores();

    static Stream<Arguments> releasesAndStores() {
        return Stream.of(Release.values())
                .flatMap(release ->
                        Stream.of(Setup.REDIS, Setup.MYSQL, Setup.BOTH).map(setup -> Arguments.of(release, setup)));
    }

    @ParameterizedTest
    @MethodSource("releasesAndStores")
    void everyJobStateThatAnEarlierReleaseStoredIsRead(Release release, Setup setup) throws Exception {
        StoredData.restore(release, stores, setup);
        LockOperations jobs = connect(setup);

        assertScenarioState(jobs);
        // Format 1 stores only the last outcome.
        assertThat(answer(jobs.status("failed"))
                        .ledger()
                        .last()
                        .info()
                        .failures()
                        .times())
                .isEqualTo(release == Release.FORMAT_1 ? 1 : 2);
    }

    @ParameterizedTest
    @EnumSource
    void documentedAclOfTheLastReleaseAllowsReadingTheDataOfEachRelease(Release release) throws Exception {
        StoredData.restore(release, stores, Setup.REDIS);
        assertScenarioState(connectWithAcl(""));
    }

    @Test
    void migrationWithoutScanFindsTheUsedTriggerIdsInTheHistory() throws Exception {
        StoredData.restore(Release.FORMAT_1, stores, Setup.REDIS);
        assertScenarioState(connectWithAcl("-scan"));
    }

    private LockOperations connectWithAcl(String furtherRules) throws Exception {
        String command = Release.LAST.read("acl.txt").strip() + " " + furtherRules;
        assertThat(stores.redisServer().command(command.strip().split(" ", -1))).isEqualTo("OK");
        String yaml = stores.yaml(Setup.REDIS).replace("redis://", "redis://coordinator:PASSWORD@");
        return stores.connect(yaml).stores().operations();
    }

    @Test
    void runStatisticsOfVersion01AreReadFromItsHistory() throws Exception {
        StoredData.restore(Release.FORMAT_2, stores, Setup.REDIS);
        String yaml = stores.yaml(Setup.REDIS) + Scenario.JOBS;
        Configuration configuration = TestStores.configuration(yaml);
        FleetReader reader = new FleetReader(
                configuration, FleetSources.of(stores.connect(yaml).stores()));

        // The ledger has only the second run. The first one took 160 ms.
        assertThat(answer(reader.read(configuration.indexers().values())).jobs())
                .filteredOn(job -> job.name().equals("succeeded"))
                .flatMap(job -> job.runs().durations())
                .contains(Duration.ofMillis(160));
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS", "MYSQL", "BOTH"})
    @Tag("slow")
    void nodeFinishesTheWorkThatAFormat1NodeHasLeft(Setup setup, @TempDir Path folder) throws Exception {
        StoredData.restore(Release.FORMAT_1, stores, setup);
        Files.createFile(folder.resolve("finish"));
        try (JarNode node = new JarNode("web2", folder, stores.yaml(setup) + Scenario.JOBS)) {
            node.start(Release.CURRENT_JAR);

            node.awaitDone("interrupted", "first");
            node.awaitDone("queued", "second");
            assertThat(node.trigger("succeeded", "first").getString("reason")).isEqualTo("duplicate");
            assertThat(node.trigger("paused", "second").getString("reason")).isEqualTo("paused");
        }
    }

    @Test
    void migrationImportsWhatAFormat1NodeStoresUntilItsLeaseEnds() throws Exception {
        StoredData.restore(Release.FORMAT_1, stores, Setup.REDIS);
        String pending = "{indexer_lock:queued}:pending";
        stores.redis().command("RENAME", pending, "later");
        String owner = stores.redis().command("HGET", "{indexer_lock:queued}:run", "owner");
        stores.redis().command("SET", "indexer_lock:queued", owner, "PX", 600_000);
        LockOperations jobs = connect(Setup.REDIS);
        try (LogCapture log = new LogCapture(MigratingStore.class)) {
            assertThat(answer(jobs.status("queued")).ledger().nextTrigger().triggerId())
                    .isEmpty();
            assertThat(log.messages(Level.WARN)).singleElement().asString().contains("lease of a format 1 node");
        }

        stores.redis().command("RENAME", "later", pending);
        stores.redis().command("DEL", "indexer_lock:queued");

        assertThat(answer(jobs.status("queued")).queuedTrigger().map(Ledger.Request::triggerId))
                .contains("second");
    }

    @ParameterizedTest
    @ValueSource(strings = {"8.0", "8.4"})
    @Tag("slow")
    void mysql8MigratesTheTableAndStoresRecordsInIt(String version) throws Exception {
        try (MariadbProcess server = version.equals("8.0") ? MariadbProcess.mysql80() : MariadbProcess.mysql84();
                TestStores mysql8 = new TestStores(() -> server)) {
            server.start();
            StoredData.restore(Release.FORMAT_1, mysql8, Setup.MYSQL);

            Servers servers = mysql8.connect(mysql8.yaml(Setup.MYSQL));

            assertScenarioState(servers.stores().operations());
            for (String text : List.of("inserted", "geändert")) {
                answer(servers.stores()
                        .records()
                        .put("node", "web1", JsonObject.of("text", text), Duration.ofHours(1)));
                assertThat(answer(servers.stores().records().list("node")))
                        .map(record -> record.value().getString("text"))
                        .containsExactly(text);
            }
        }
    }

    private static void assertScenarioState(LockOperations jobs) {
        LockStatus succeeded = answer(jobs.status("succeeded"));
        assertThat(succeeded.state()).isEqualTo(LockStatus.State.IDLE);
        assertThat(succeeded.ledger().last().info().outcome()).isEqualTo(RunOutcome.SUCCEEDED);
        assertThat(succeeded.ledger().last().info().node()).isEqualTo("web1");
        assertThat(List.of("first", "second", "third"))
                .filteredOn(succeeded::isSettled)
                .containsExactly("first", "second");
        assertThat(answer(jobs.status("failed")).state()).isEqualTo(LockStatus.State.FAILING);

        LockStatus paused = answer(jobs.status("paused"));
        assertThat(paused.remainingPause().orElseThrow()).isBetween(Duration.ofHours(23), Duration.ofHours(24));
        assertThat(paused.ledger().pause().reason()).isEqualTo("deploy");

        assertThat(answer(jobs.status("queued")).queuedTrigger().map(Ledger.Request::triggerId))
                .contains("second");
        LockStatus interrupted = answer(jobs.status("interrupted"));
        assertThat(interrupted.ledger().hasPendingRun()).isTrue();
        assertThat(interrupted.isSettled("first")).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS", "MYSQL", "BOTH"})
    void simultaneousAndRepeatedMigrationsGiveTheSameLedger(Setup setup) throws Exception {
        StoredData.restore(Release.FORMAT_1, stores, setup);
        List<LockOperations> nodes = List.of(connect(setup), connect(setup), connect(setup));
        answer(Future.all(nodes.stream().map(node -> node.status("queued")).toList()));
        Ledger imported = answer(nodes.get(0).status("queued")).ledger();
        assertThat(answer(nodes.get(0).resume("paused")).before().remainingPause())
                .isPresent();

        LockOperations restarted = connect(setup);
        assertThat(answer(restarted.status("queued")).ledger()).isEqualTo(imported);
        assertThat(answer(restarted.status("paused")).remainingPause()).isEmpty();
    }

    @Test
    void migrationDeletesNoOldData() throws Exception {
        StoredData.restore(Release.FORMAT_1, stores, Setup.BOTH);
        List<String> keys = stores.redis().list("KEYS", "{indexer_lock:*");
        String oldColumns = "SELECT GROUP_CONCAT(fence, outcome, paused_until, pending_mark) FROM indexer_lock";
        String rows = stores.mysql().query(oldColumns);

        assertScenarioState(connect(Setup.BOTH));

        assertThat(stores.redis().list("KEYS", "*")).containsAll(keys);
        assertThat(stores.mysql().query(oldColumns)).isEqualTo(rows);
    }

    @Test
    void migrationKeepsAFencingTokenThatIsAheadOfTheClock() throws Exception {
        stores.redis().command("SET", "{indexer_lock:price}:fence", "4000000000000000");
        LockStatus status = answer(connect(Setup.REDIS).status("price"));
        assertThat(status.ledger().fence()).isEqualTo(4_000_000_000_000_000L);
        assertThat(status.state()).isEqualTo(LockStatus.State.IDLE);
    }

    @Test
    void migrationWithoutTheAlterPrivilegeReportsTheStatementToRun() throws Exception {
        StoredData.restore(Release.FORMAT_1, stores, Setup.MYSQL);
        stores.mysql().query("CREATE USER IF NOT EXISTS unprivileged@'127.0.0.1'");
        stores.mysql().query("GRANT SELECT, INSERT, UPDATE, DELETE, CREATE ON * TO unprivileged@'127.0.0.1'");
        String yaml = stores.yaml(Setup.MYSQL).replace("//test@", "//unprivileged@");

        String error = String.valueOf(catchThrowable(() -> stores.connect(yaml)));
        stores.mysql().query(error.replaceFirst("(?s).*(ALTER TABLE [^;]*);.*", "$1"));

        assertScenarioState(stores.connect(yaml).stores().operations());
    }

    @Test
    void ledgerOfANewerFormatIsReportedAndNotOverwritten() throws Exception {
        String newer = "{\"format\":3,\"fence\":\"a.1\"}";
        stores.redis().command("HSET", "{indexer_lock:price}:ledger", "ledger", newer);
        LockOperations jobs = connect(Setup.REDIS);

        assertThatThrownBy(() -> answer(jobs.resume("price"))).hasMessageContainingAll("format 3", "upgrade");
        assertThat(answer(jobs.status("price")).faults()).containsOnlyKeys("redis");
        assertThat(stores.redis().command("HGET", "{indexer_lock:price}:ledger", "ledger"))
                .isEqualTo(newer);
    }

    @Test
    void aLedgerCutOffInsideACharacterIsReportedAndReplaced() throws Exception {
        LockOperations jobs = connect(Setup.BOTH);
        stores.redis()
                .command("EVAL", "redis.call('HSET', KEYS[1], 'ledger', '{\"\\195')", 1, "{indexer_lock:price}:ledger");
        stores.mysql().query("INSERT INTO indexer_lock (name, ledger) VALUES ('indexer_lock:price', UNHEX('7B22C3'))");
        assertThat(answer(jobs.status("price")).faults()).containsOnlyKeys("redis", "mysql");

        answer(jobs.pause("price", new Pause.Order(Pause.DEFAULT_LENGTH, "ops", "Größe € 🚀")));

        assertThat(answer(jobs.status("price")).faults()).isEmpty();
        assertThat(answer(connect(Setup.REDIS).status("price")).ledger().pause().reason())
                .isEqualTo("Größe € 🚀");
    }

    @Test
    void theMigratingStoreForwardsEveryMethod() {
        assertThat(MigratingStore.class.getMethods())
                .extracting(Method::getDeclaringClass)
                .noneMatch(LockStore.class::equals);
    }

    private LockOperations connect(Setup setup) throws Exception {
        return stores.connect(stores.yaml(setup)).stores().operations();
    }
}
