package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Three nodes on three independent Redis servers, of which a majority decides. Each node reaches each server through a
 * separate proxy.
 */
@Tag("slow")
final class RedlockIT {
    private static final String SETTINGS = """
            redis: { topology: redlock, uris: %s, commandTimeout: 500ms }
            lock: { ttl: 3s, heartbeat: 300ms, killGrace: 200ms, minInterval: 0s }
            defaults: { command: ["true"], directory: /tmp, whenBusy: queue }
            indexers: { price: {}, stock: {}, search: {} }
            """;

    private final List<RedisProcess> servers =
            Stream.generate(() -> new RedisProcess()).limit(3).toList();
    private final SteadyWork work = new SteadyWork("stock", "search");
    private final List<Node> nodes = new ArrayList<>();
    /** For each node, its proxies to the servers. */
    private final List<List<FaultProxy>> proxies = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // set before each test
    private Command command;

    @BeforeEach
    void start() throws Exception {
        for (RedisProcess server : servers) {
            server.start();
        }
        for (String name : List.of("web1", "web2", "web3")) {
            List<FaultProxy> own = new ArrayList<>();
            for (RedisProcess server : servers) {
                own.add(new FaultProxy("127.0.0.1", server.port()));
            }
            proxies.add(own);
            Node node = new Node(Fleet.configuration(
                    name,
                    SETTINGS.formatted(uris(own.stream().map(FaultProxy::port).toList()))));
            nodes.add(node);
            node.working(work);
            node.deploy();
        }
        for (Node node : nodes) {
            node.awaitReady();
        }
        // A newly started Redis server does not count toward the majority for one TTL, and each node times that wait
        // separately.
        pollSlowly("web1 can win", () -> {
            JsonObject decision =
                    nodes.get(0).request("stock", UUID.randomUUID().toString());
            return decision.getString("event").equals("lock-won");
        });
        work.startTriggering(nodes);
        work.awaitProgress();
        assertEquals("lock-won", nodes.get(0).request("price", "long").getString("event"));
        command = nodes.get(0).command("price");
    }

    private static String uris(List<Integer> ports) {
        return ports.stream()
                .map(port -> "\"redis://127.0.0.1:" + port + "\"")
                .collect(Collectors.joining(", ", "[", "]"));
    }

    @AfterEach
    void stop() throws Exception {
        work.close();
        for (Node node : nodes) {
            node.stop();
        }
        for (FaultProxy line : proxies.stream().flatMap(List::stream).toList()) {
            line.close();
        }
        servers.forEach(RedisProcess::close);
    }

    @Test
    void runsContinueWhenOneRedlockServerIsDown() throws Exception {
        servers.get(1).kill();
        assertAllRunsContinue();
    }

    @Test
    void runsContinueWhenOneRedlockServerRestartsEmptyAndAnotherDies() throws Exception {
        servers.get(0).kill();
        servers.get(0).start();
        servers.get(2).kill(); // Only the empty server and one other are left.
        assertAllRunsContinue();
    }

    @Test
    void nodesThatSeeDifferentMajoritiesExcludeEachOther() throws Exception {
        for (int i = 0; i < nodes.size(); i++) {
            proxies.get(i).get(i).close();
        }
        assertAllRunsContinue();
    }

    private void assertAllRunsContinue() throws Exception {
        work.awaitProgress();
        work.check();
        assertFalse(command.stopped().isComplete());
        command.exit(0);
        assertEquals(
                "succeeded", nodes.get(0).events().first("released", "price").getString("outcome"));
    }

    @Test
    void runStopsAndTriggersAreSkippedWhenTheRedlockMajorityIsDown() throws Exception {
        servers.get(0).kill();
        servers.get(1).kill();
        answer(command.stopped());
        command.exit(143);
        JsonObject refused = nodes.get(1).request("price", "late");
        assertEquals(
                List.of("skipped", "unavailable"), List.of(refused.getString("event"), refused.getString("reason")));
    }

    @Test
    void triggerPublishedOnEveryServerIsDecidedOncePerNode() throws Exception {
        command.exit(0);
        nodes.get(0).events().first("released", "price");
        String message =
                new JsonObject().put("indexer", "price").put("id", "all").encode();
        for (RedisProcess server : servers) {
            assertEquals("" + nodes.size(), server.command("PUBLISH", Fleet.TRIGGERS, message));
        }
        eventually(
                "it has run",
                () -> nodes.stream()
                        .anyMatch(node -> node.events().count("lock-won", "price") > 0
                                && node.events().of("lock-won", "price").stream()
                                        .anyMatch(won -> "all".equals(won.getString("triggerId")))));
        eventually("each node has decided", () -> nodes.stream().allMatch(node -> decisions(node) > 0));
        for (RedisProcess server : servers) {
            assertTrue(server.command("XRANGE", RunHistory.STREAM, "-", "+").contains("\"triggerId\":\"all\""));
        }
        nodes.forEach(node -> assertEquals(1, decisions(node), node.name()));
    }

    /**
     * Counts a node's decisions on the trigger. Starting a queued run counts only if the node made no other decision,
     * which happens when a different node queued the trigger before this one received it.
     */
    private static long decisions(Node node) {
        List<JsonObject> events = Stream.of("lock-won", "skipped", "queued")
                .flatMap(kind -> node.events().of(kind, "price").stream())
                .filter(event -> "all".equals(event.getString("triggerId")))
                .toList();
        long answers = events.stream()
                .filter(event ->
                        !event.getString("event").equals("lock-won") || "trigger".equals(event.getString("reason")))
                .count();
        return answers > 0 ? answers : events.size();
    }

    @Test
    void redlockRefusesADuplicateServerOrAReplica() throws Exception {
        int port = servers.get(0).port();
        assertRefused(List.of(port, servers.get(1).port(), proxies.get(0).get(0).port()), "are the same server");
        servers.get(1).follow(servers.get(0));
        assertRefused(servers.stream().map(RedisProcess::port).toList(), "is a replica");
    }

    private static void assertRefused(List<Integer> ports, String reason) throws Exception {
        Node node = new Node(Fleet.configuration("web9", SETTINGS.formatted(uris(ports))));
        Exception refused = assertThrows(Exception.class, node::deploy);
        assertTrue(String.valueOf(refused.getMessage()).contains(reason), refused::toString);
        node.stop();
    }
}
