package io.github.indexercoordinator.store.migration;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.TestLinks.closedWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.e2e.Fleet;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.store.StoreConnections;
import io.github.indexercoordinator.store.StoreHealth;
import io.github.indexercoordinator.testing.DocumentedRedisAcl;
import io.github.indexercoordinator.time.SystemBootClock;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the import of a {@code :paused} key that a script has set, with the documented ACL. */
@Tag("gate")
final class PauseKeyIT {
    private static final String KEY = "{indexer_lock:price}:paused";

    @AutoClose
    private final TestStores stores = new TestStores();

    @BeforeEach
    void restrictRedis() throws Exception {
        stores.redis().command("PING");
        stores.redisServer().command(DocumentedRedisAcl.read());
    }

    @Test
    void startingNodeTurnsTheKeyIntoAPauseAndNotesItForRelease12() throws Exception {
        stores.redis().command("SET", KEY, "deploy", "EX", 3600);

        LockStatus status = status(startNode());

        assertThat(status.ledger().pause().reason()).isEqualTo("deploy");
        assertThat(status.remainingPause().orElseThrow()).isBetween(Duration.ofMinutes(55), Duration.ofMinutes(61));
        assertThat(stores.redis().command("GET", KEY)).isEqualTo("deploy");
        assertThat(stores.redis().command("HGET", "{indexer_lock:price}:ledger", "pauseKey"))
                .isEqualTo(Long.toString(status.ledger().pause().untilMicros() / 1000));
    }

    @Test
    void keyWithoutAnExpiryPausesUntilResumedAndIsImportedOnlyOnce() throws Exception {
        stores.redis().command("SET", KEY, "until further notice");
        List<StoreConnections> nodes = List.of(startNode(), startNode(), startNode());
        List<Future<LockStatus>> reads =
                nodes.stream().map(node -> node.operations().status("price")).toList();
        assertThat(reads)
                .allSatisfy(read ->
                        assertThat(answer(read).remainingPause().orElseThrow()).isGreaterThan(Pause.MAX_LENGTH));

        answer(nodes.get(0).operations().resume("price"));

        assertThat(status(startNode()).remainingPause()).isEmpty();
    }

    @Test
    void keyThatIsSetLaterIsIgnoredByTheNodeItsSocketAndCommands() throws Exception {
        StoreConnections node = startNode();
        StoreConnections socket = connected(node.openForSocket(stores.vertx(), SystemBootClock.ofThisHost()));
        assertThat(status(node).remainingPause()).isEmpty();

        stores.redis().command("SET", KEY, "deploy");

        for (StoreConnections reader : List.of(node, socket, startCommand())) {
            assertThat(status(reader).remainingPause()).isEmpty();
        }
    }

    @Test
    void socketImportsTheKeyIfItReadsTheJobBeforeItsNodeDoes() throws Exception {
        stores.redis().command("SET", KEY, "deploy");

        StoreConnections socket = connected(startNode().openForSocket(stores.vertx(), SystemBootClock.ofThisHost()));

        assertThat(status(socket).remainingPause()).isPresent();
    }

    @Test
    void importKeepsALongerPause() throws Exception {
        answer(startCommand().operations().pause("price", new Pause.Order(Duration.ofHours(5), "ops", "incident")));
        stores.redis().command("SET", KEY, "deploy", "EX", 600);

        assertThat(status(startNode()).ledger().pause().reason()).isEqualTo("incident");
    }

    @Test
    void deletingTheKeyDoesNotEndItsPause() throws Exception {
        stores.redis().command("SET", KEY, "deploy");
        assertThat(status(startNode()).remainingPause()).isPresent();

        stores.redis().command("DEL", KEY);

        assertThat(status(startNode()).remainingPause()).isPresent();
    }

    private static LockStatus status(StoreConnections reader) {
        return answer(reader.operations().status("price"));
    }

    private StoreConnections startNode() throws Exception {
        StoreHealth health = new StoreHealth(InstantSource.system(), StoreHealth.Listener.NONE);
        return connected(
                StoreConnections.ofNode(stores.vertx(), configuration(), SystemBootClock.ofThisHost(), health));
    }

    private StoreConnections startCommand() throws Exception {
        return connected(StoreConnections.ofCommand(stores.vertx(), configuration(), SystemBootClock.ofThisHost()));
    }

    private StoreConnections connected(StoreConnections connections) {
        answer(closedWith(stores.vertx(), connections, StoreConnections::close).connected());
        return connections;
    }

    private Configuration configuration() throws Exception {
        String redis =
                "redis: { waitAfterStart: false, uris: ['%s'], username: coordinator, password: pw, commandTimeout: 5s }";
        return Fleet.configuration("web1", redis.formatted(stores.redisServer().uri()));
    }
}
