package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.compatibility.TestStores;
import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.store.StoreConnections;
import io.github.indexercoordinator.store.link.MysqlSession.Statement;
import io.github.indexercoordinator.testing.NotificationSink;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import io.vertx.sqlclient.Tuple;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Nodes are replaced as in a Kubernetes Deployment: the new one is ready before the old one is stopped. */
@Tag("slow")
final class RolloutIT {
    private static final String FREQUENT = "{ schedule: '@every 5s' }";
    private static final String LONG_DRAIN = "stop: { wait: 1h }\n";

    private final TestStores stores = new TestStores();
    private final NotificationSink sink = new NotificationSink();
    private final List<Node> nodes = new ArrayList<>();
    private Setup setup = Setup.REDIS;

    RolloutIT() throws Exception {}

    @AfterEach
    void stop() throws Exception {
        for (Node node : nodes) {
            node.stop();
        }
        sink.close();
        stores.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS", "MYSQL", "BOTH"})
    void rolloutRestartsALongRunOnce(Setup chosen) throws Exception {
        setup = chosen;
        String jobs = "jobs: { a: {}, b: {}, c: {}, d: {} }";
        List<String> names = List.of("a", "b", "c", "d");
        Node first = start(jobs);
        List<Node> others = List.of(start(jobs), start(jobs));
        for (String job : names) {
            run(first, job);
        }

        Node youngest = start(jobs);
        answer(first.undeploy());

        eventually("the runs have restarted", () -> names.stream().allMatch(job -> starts(job) >= 2));
        assertThat(names)
                .allSatisfy(job ->
                        assertThat(youngest.events().count("lock-won", job)).isOne());
        for (Node old : others) {
            start(jobs);
            answer(old.undeploy());
        }
        assertThat(names).allSatisfy(job -> assertThat(starts(job)).isEqualTo(2));
    }

    @Test
    void drainingNodeStopsFiringSchedulesThatItsSuccessorHasChangedOrRemoved() throws Exception {
        Node old = start(LONG_DRAIN + "jobs: { long: {}, kept: %1$s, moved: %1$s, removed: %1$s }".formatted(FREQUENT));
        old.working(RolloutIT::finishUnlessLong);
        run(old, "long");
        Node next = start("jobs: { long: {}, kept: %s, moved: { schedule: '0 4 1 7 *' } }".formatted(FREQUENT));
        next.working(RolloutIT::finishUnlessLong);
        Future<Void> stopped = old.undeploy();

        eventually("only the unchanged job is triggered", Duration.ofSeconds(40), () -> {
            int outdated = triggers(old, "moved") + triggers(old, "removed");
            int kept = triggers(old, "kept");
            eventually("two slots have passed", () -> triggers(old, "kept") >= kept + 2);
            return triggers(old, "moved") + triggers(old, "removed") == outdated;
        });

        int before = triggers(old, "moved");
        next.stop();
        nodes.remove(next);
        eventually("the schedule resumes", () -> triggers(old, "moved") > before);
        assertThat(stopped.isComplete()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS", "MYSQL"})
    void rolloutNotifiesFailuresOfBothAnAddedAndARemovedJob(Setup chosen) throws Exception {
        setup = chosen;
        Node old = start(LONG_DRAIN + targets("/shared", "/dropped") + "jobs: { long: { retries: [1m] }, early: {} }");
        ScriptedLauncher.Command removed = run(old, "long");
        run(old, "early").exit(1);
        awaitMessage("/shared", "opened failing early");
        Node next = start(targets("/shared") + "jobs: { early: {}, added: {} }");
        Future<Void> stopped = old.undeploy();

        run(next, "added").exit(1);
        awaitMessage("/shared", "opened failing added");
        removed.exit(1);
        answer(stopped);

        awaitMessage("/shared", "resolved failing long");
        assertThat(messages("/shared"))
                .containsExactly(
                        "opened failing early", "opened failing added", "opened failing long", "resolved failing long");
        assertThat(messages("/dropped")).containsExactly("opened failing early", "opened failing long");
    }

    @Test
    void addedJobsFailureIsNotifiedBeforeTheSendingNodeIsReplaced() throws Exception {
        Node old = start(targets("/shared", "/dropped") + "jobs: { early: {}, late: {} }");
        run(old, "early").exit(1);
        awaitMessage("/shared", "opened failing early");
        Node next = start(targets("/shared") + "jobs: { early: {}, late: {}, added: {} }");

        run(next, "added").exit(1);
        awaitMessage("/shared", "opened failing added");
        run(old, "late").exit(1);
        awaitMessage("/shared", "opened failing late");
        awaitMessage("/dropped", "opened failing late");

        assertThat(messages("/shared")).hasSize(3);
    }

    @Test
    void removedJobsFailureIsNotifiedWhileItsNodeStillDrains() throws Exception {
        Node old = start(LONG_DRAIN + targets("/shared") + "jobs: { long: {}, removed: {} }");
        run(old, "long");
        ScriptedLauncher.Command removed = run(old, "removed");
        Node next = start(targets("/shared") + "jobs: { long: {}, a: {}, b: {} }");
        Future<Void> stopped = old.undeploy();
        run(next, "a").exit(1);
        awaitMessage("/shared", "opened failing a");

        removed.exit(1);
        awaitMessage("/shared", "opened failing removed");
        run(next, "b").exit(1);
        awaitMessage("/shared", "opened failing b");

        assertThat(messages("/shared")).hasSize(3);
        assertThat(stopped.isComplete()).isFalse();
    }

    @Test
    void abandonedRunOfARemovedJobIsNotifiedWithoutADrain() throws Exception {
        Node old = start(targets("/shared") + "stop: { wait: 0s }\njobs: { long: { onInterrupt: fail } }");
        run(old, "long");
        start(targets("/shared") + "jobs: { added: {} }");

        answer(old.undeploy());

        awaitMessage("/shared", "opened interrupted long");
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS", "MYSQL"})
    void expiredRecordsOfReplacedNodesAreDeleted(Setup chosen) throws Exception {
        setup = chosen;
        StoreConnections connections = stores.connect(stores.yaml(setup)).stores();
        JsonObject value = JsonObject.of("hash", "", "text", "");
        // Keeps the Redis hash from expiring as a whole.
        answer(connections.records().put("settings", "live:0", value, Duration.ofHours(1)));
        for (int pod = 0; pod < 25; pod++) {
            answer(connections.records().put("settings", "replaced" + pod + ":0", value, Duration.ofMillis(1)));
        }
        assertThat(storedNames(connections)).contains("replaced");

        start("jobs: { a: {} }");

        eventually(
                "they are deleted",
                Duration.ofSeconds(30),
                () -> !storedNames(connections).contains("replaced"));
        assertThat(storedNames(connections)).contains("live:0");
    }

    private String storedNames(StoreConnections connections) {
        if (setup == Setup.REDIS) {
            Request names = Request.cmd(Command.HKEYS).arg("indexer:history:records:settings");
            return String.valueOf(answer(connections.redis().all().get(0).send(names)));
        }
        Statement names = new Statement("SELECT name FROM indexer_lock", Tuple.tuple());
        return answer(connections.mysql().orElseThrow().link().run(List.of(names))).get(0).stream()
                .map(row -> row.getValue("name").toString())
                .collect(Collectors.joining(" "));
    }

    @CanIgnoreReturnValue
    private Node start(String settings) throws Exception {
        String common =
                "\nlock: { minInterval: 0s }\ndefaults: { command: [work], directory: /tmp, onInterrupt: repeat }\n";
        Node node = new Node(Fleet.configuration("pod" + nodes.size(), stores.yaml(setup) + common + settings));
        nodes.add(node);
        node.working(command -> command.stopped().onSuccess(signalled -> command.exit(143)));
        node.deploy();
        node.awaitReady();
        return node;
    }

    private static void finishUnlessLong(ScriptedLauncher.Command command) {
        if (!"long".equals(command.command().environment().get("INDEXER_ID"))) {
            command.exit(0);
        }
    }

    @CanIgnoreReturnValue
    private static ScriptedLauncher.Command run(Node node, String job) throws InterruptedException {
        node.request(job, "first");
        return node.command(job);
    }

    private int starts(String job) {
        return nodes.stream()
                .mapToInt(node -> node.events().count("lock-won", job))
                .sum();
    }

    private static int triggers(Node node, String job) {
        return node.events().count("queued", job) + node.events().count("skipped", job);
    }

    private String targets(String... paths) {
        return Stream.of(paths)
                .map(path -> "{ webhook: '" + sink.url(path) + "' }")
                .collect(Collectors.joining(", ", "notify: { targets: [", "] }\n"));
    }

    private void awaitMessage(String path, String message) throws Exception {
        eventually(message, Duration.ofSeconds(40), () -> messages(path).contains(message));
    }

    private List<String> messages(String path) {
        return sink.requests(path).stream()
                .map(request -> describe(request.body()))
                .toList();
    }

    private static String describe(JsonObject message) {
        JsonObject problem = message.getJsonObject("problem");
        return message.getString("status") + " " + problem.getString("kind") + " " + problem.getString("subject");
    }
}
