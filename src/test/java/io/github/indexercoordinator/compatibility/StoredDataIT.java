package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.node.Servers;
import io.github.indexercoordinator.store.migration.MigratingStore;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the current version reads the data that real nodes of earlier releases stored, without loss. */
@Tag("gate")
final class StoredDataIT {
    @AutoClose
    private final TestStores stores = new TestStores();

    @ParameterizedTest
    @CsvSource({
        "FORMAT_1,REDIS",
        "FORMAT_1,MYSQL",
        "FORMAT_1,BOTH",
        "FORMAT_2,REDIS",
        "FORMAT_2,MYSQL",
        "FORMAT_2,BOTH",
        "V0_2,REDIS",
        "V0_2,MYSQL",
        "V0_2,BOTH",
        "V0_3,REDIS",
        "V0_3,MYSQL",
        "V0_3,BOTH",
        "V0_4,REDIS",
        "V0_4,MYSQL",
        "V0_4,BOTH",
        "V0_5,REDIS",
        "V0_5,MYSQL",
        "V0_5,BOTH",
        "V0_6,REDIS",
        "V0_6,MYSQL",
        "V0_6,BOTH",
        "V0_7,REDIS",
        "V0_7,MYSQL",
        "V0_7,BOTH",
        "V0_8,REDIS",
        "V0_8,MYSQL",
        "V0_8,BOTH",
        "V0_9,REDIS",
        "V0_9,MYSQL",
        "V0_9,BOTH",
        "V1_0,REDIS",
        "V1_0,MYSQL",
        "V1_0,BOTH",
        "V1_1,REDIS",
        "V1_1,MYSQL",
        "V1_1,BOTH"
    })
    void everyJobStateThatAnEarlierReleaseStoredIsRead(Release release, Setup setup) throws Exception {
        StoredData.restore(release, stores, setup);
        assertScenarioState(connect(setup));
    }

    @ParameterizedTest
    @EnumSource
    void documentedAclOfAnEarlierReleaseAllowsReadingItsData(Release release) throws Exception {
        StoredData.restore(release, stores, Setup.REDIS);
        assertThat(stores.redisServer().command(release.read("acl.txt").strip().split(" ", -1)))
                .isEqualTo("OK");
        String yaml = stores.yaml(Setup.REDIS).replace("redis://", "redis://coordinator:PASSWORD@");
        assertScenarioState(stores.connect(yaml).stores().operations());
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
