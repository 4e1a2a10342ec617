package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Two nodes lose their lock stores just before the slot of a daily job. */
@Tag("slow")
final class ScheduleOutageIT {
    private static final String SLOT = "2026-11-30T02:00Z";
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String SETTINGS = """
            lock: { ttl: 10s, heartbeat: 1s, killGrace: 200ms }
            defaults: { command: ["true"], directory: /tmp, scheduleZone: UTC }
            indexers: { probe: {}, %s }
            """;

    private enum Stores {
        REDIS(1, false),
        MYSQL(0, true),
        BOTH(1, true),
        REDLOCK(3, false);

        final int redisServers;
        final boolean mysql;

        Stores(int redisServers, boolean mysql) {
            this.redisServers = redisServers;
            this.mysql = mysql;
        }
    }

    private final SetClock clock = new SetClock("2026-11-30T01:59:50Z");
    private final List<AutoCloseable> servers = new ArrayList<>();
    private final List<FaultProxy> links = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (Node node : nodes) {
            node.stop();
        }
        for (FaultProxy link : links) {
            link.close();
        }
        for (AutoCloseable server : servers) {
            server.close();
        }
    }

    private void start(Stores stores, List<String> jobs) throws Exception {
        String scheduled =
                jobs.stream().map(job -> job + ": { schedule: '0 2 * * *' }").collect(Collectors.joining(", "));
        String settings = startServers(stores) + SETTINGS.formatted(scheduled);
        for (String name : List.of("web1", "web2")) {
            Node node = new Node(Fleet.configuration(name, settings), clock);
            nodes.add(node);
            node.working(command -> command.exit(0));
            node.deploy();
            node.awaitReady();
        }
    }

    private String startServers(Stores stores) throws Exception {
        List<String> uris = new ArrayList<>();
        for (int i = 0; i < stores.redisServers; i++) {
            RedisProcess redis = new RedisProcess();
            servers.add(redis);
            uris.add("'redis://127.0.0.1:" + linkTo(redis.start().port()) + "'");
        }
        String settings = "";
        if (!uris.isEmpty()) {
            String topology = stores == Stores.REDLOCK ? "topology: redlock, " : "";
            settings += "redis: { " + topology + "waitAfterStart: false, uris: " + uris + " }\n";
        }
        if (stores.mysql) {
            MariadbProcess mariadb = new MariadbProcess();
            servers.add(mariadb);
            mariadb.start();
            settings += "mysql: { uri: '" + MariadbProcess.uri(linkTo(mariadb.port()), "shop") + "' }\n";
        }
        return settings;
    }

    private int linkTo(int port) throws Exception {
        FaultProxy link = new FaultProxy("127.0.0.1", port);
        links.add(link);
        return link.port();
    }

    /**
     * Cuts the nodes off from their stores, and moves the clock to the slot. Existing connections lose their packets,
     * and new ones are refused.
     */
    private void slotComesDuringOutage() {
        for (FaultProxy link : links) {
            link.refuse(true);
            link.dropRequests();
        }
        clock.set("2026-11-30T02:00:00Z");
    }

    private List<JsonObject> events(String kind, String job) {
        return nodes.stream()
                .flatMap(node -> node.events().of(kind, job).stream())
                .toList();
    }

    private static boolean hasNoWaitingTrigger(Node node) throws Exception {
        return !node.http("GET", "/api/indexers").body().matches("(?s).*\"waiting\":[1-9].*");
    }

    private void assertEachRunsOnceAfterOutage(List<String> jobs) throws Exception {
        links.forEach(link -> link.refuse(false));
        for (String job : jobs) {
            eventually(
                    job + " has run",
                    LIMIT,
                    () -> events("released", job).stream()
                            .anyMatch(run -> run.getString("outcome").equals("succeeded")));
        }
        for (Node node : nodes) {
            eventually("the slots are decided", LIMIT, () -> hasNoWaitingTrigger(node));
        }
        assertThat(jobs)
                .allSatisfy(job -> assertThat(events("lock-won", job))
                        .extracting(won -> won.getString("triggerId"))
                        .containsExactly(SLOT));
    }

    /**
     * Waits until two consecutive triggers have been refused, to show that a slot's trigger waits for the stores longer
     * than other triggers do.
     */
    private void awaitTwoRefusals(String job) {
        for (String id : List.of("first", "second")) {
            JsonObject decision = nodes.get(0).request(job, id);
            assertThat(decision.getString("reason")).isEqualTo("unavailable");
        }
    }

    @ParameterizedTest
    @EnumSource
    void slotDuringAStoreOutageRunsOnceWhenTheStoresRecover(Stores stores) throws Exception {
        start(stores, List.of("nightly"));

        slotComesDuringOutage();
        awaitTwoRefusals("nightly");

        assertEachRunsOnceAfterOutage(List.of("nightly"));
    }

    @Test
    void waitingSlotsDoNotHoldBackTheSlotsOfOtherJobs() throws Exception {
        List<String> jobs = IntStream.range(0, Limits.TRIGGERS_AT_ONCE + 5)
                .mapToObj(job -> "job" + job)
                .toList();
        start(Stores.REDIS, jobs);

        slotComesDuringOutage();
        awaitTwoRefusals("probe");
        // Shorter than the 25 s after which a node stops waiting for a trigger's decision and would pass on the next
        // slots anyway.
        eventually(
                "every job has its slot",
                Duration.ofSeconds(15),
                () -> nodes.get(0).http("GET", "/api/indexers").body().split("\"waiting\":1", -1).length > jobs.size());

        assertEachRunsOnceAfterOutage(jobs);
    }
}
