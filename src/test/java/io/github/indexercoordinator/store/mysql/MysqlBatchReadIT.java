package io.github.indexercoordinator.store.mysql;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.retryUntilSuccess;
import static io.github.indexercoordinator.testing.TestLinks.closedWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.TlsSettings;
import io.github.indexercoordinator.lock.LockStore.View;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.store.link.LinkListener;
import io.github.indexercoordinator.store.link.MysqlAddress;
import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.SqlProxy;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Measures what repeated batch reads cost the server. The server has no other clients, because its counters are global.
 */
@Tag("gate")
class MysqlBatchReadIT {
    private static final MariadbProcess SERVER = new MariadbProcess();
    private static final String LEDGER = "a".repeat(2_500);
    private static final List<String> JOBS =
            IntStream.range(0, 100).mapToObj(job -> "job" + job).toList();

    private final Vertx vertx = Vertx.vertx();

    @SuppressWarnings("NullAway.Init") // set before each test
    private MysqlProbe probe;

    @SuppressWarnings("NullAway.Init") // set before each test
    private SqlProxy proxy;

    @SuppressWarnings("NullAway.Init") // set before each test
    private MysqlLockStore store;

    @BeforeAll
    static void startServer() throws Exception {
        SERVER.start();
    }

    @AfterAll
    static void stopServer() {
        SERVER.close();
    }

    @BeforeEach
    void storeLedgers() throws Exception {
        probe = new MysqlProbe(vertx, SERVER.uri("shop"));
        probe.query("DROP TABLE IF EXISTS indexer_lock");
        proxy = new SqlProxy(SERVER.port());
        Duration timeout = Duration.ofSeconds(30);
        MysqlAddress address = new MysqlAddress(
                MariadbProcess.uri(proxy.port(), "shop"), () -> "", TlsSettings.STANDARD, timeout, timeout, "batch");
        store = closedWith(
                vertx,
                new MysqlLockStore(
                        vertx,
                        address,
                        MysqlNames.standard("shop"),
                        /* grants= */ false,
                        new Random(1),
                        LinkListener.NONE),
                MysqlLockStore::close);
        retryUntilSuccess(() ->
                answer(store.write(new Write(List.of("warm"), "", "", "-", "", Duration.ZERO, Optional.empty()))));
        retryUntilSuccess(() -> answer(store.read(JOBS)));
        probe.query("INSERT INTO indexer_lock (name, ledger) SELECT CONCAT('indexer_lock:job', seq), '" + LEDGER
                + "' FROM seq_0_to_99");
    }

    @AfterEach
    void disconnect() throws Exception {
        probe.close();
        answer(vertx.close());
        proxy.close();
    }

    @Test
    void unchangedLedgersAreNotSentAgain() throws Exception {
        assertThat(ledgers(JOBS)).containsOnly(LEDGER);
        long before = proxy.responseBytes();

        assertThat(ledgers(JOBS)).containsOnly(LEDGER);

        assertThat(proxy.responseBytes() - before).isLessThan(JOBS.size() * 150L);
    }

    @Test
    void externalGetLockDoesNotCauseLedgersToBeSentAgain() throws Exception {
        probe.query("SELECT GET_LOCK('shop|indexer_lock:job7', 0)");
        assertThat(ledgers(JOBS)).containsOnly(LEDGER);
        long before = proxy.responseBytes();

        assertThat(answer(store.readEach(JOBS).get(7)).locks()).containsExactly(GetLocks.EXTERNAL);

        assertThat(proxy.responseBytes() - before).isLessThan(JOBS.size() * 300L);
    }

    @Test
    void nonBatchReadTransfersTheWholeLedgerEvenIfUnchanged() throws Exception {
        assertThat(ledgers(JOBS)).containsOnly(LEDGER);
        assertThat(answer(store.read(List.of("job0"))).ledgerText()).isEqualTo(LEDGER);
        long before = proxy.responseBytes();

        assertThat(answer(store.read(List.of("job0"))).ledgerText()).isEqualTo(LEDGER);

        assertThat(proxy.responseBytes() - before).isGreaterThan(LEDGER.length());
    }

    @Test
    void batchesOfAllSizesShareFewStatements() throws Exception {
        long before = status("COM_STMT_PREPARE");

        for (int size = 1; size <= JOBS.size(); size++) {
            assertThat(ledgers(JOBS.subList(0, size))).hasSize(size).containsOnly(LEDGER);
        }

        assertThat(status("COM_STMT_PREPARE") - before).isLessThan(15);
    }

    @Test
    void sessionKeepsABoundedNumberOfStatements() throws Exception {
        for (int size = 1; size <= JOBS.size(); size++) {
            assertThat(answer(store.read(JOBS.subList(0, size))).locks()).hasSize(size);
        }

        assertThat(status("PREPARED_STMT_COUNT")).isLessThan(45);
        assertThat(proxy.pipelined()).isZero();
    }

    private List<String> ledgers(List<String> jobs) {
        return store.readEach(jobs).stream()
                .map(Eventually::answer)
                .map(View::ledgerText)
                .toList();
    }

    private long status(String variable) throws Exception {
        return Long.parseLong(
                probe.query("SELECT variable_value FROM information_schema.global_status WHERE variable_name = '"
                        + variable + "'"));
    }
}
