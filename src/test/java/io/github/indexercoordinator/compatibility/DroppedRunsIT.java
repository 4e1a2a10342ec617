package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static io.github.indexercoordinator.testing.Eventually.retryUntilSuccess;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.OutageMarks;
import io.github.indexercoordinator.testing.NotificationSink;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The runs that an outage has dropped stay listed across a restart, an upgrade and a rollback. */
@Tag("slow")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class DroppedRunsIT {
    @AutoClose
    private final TestStores stores = new TestStores();

    @AutoClose("shutdownNow")
    private final ExecutorService clients = Executors.newFixedThreadPool(100);

    @AutoClose
    private final StoreLinks links = new StoreLinks();

    private final List<JarNode> nodes = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void stopNodes() {
        nodes.forEach(JarNode::stop);
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS", "MYSQL", "BOTH"})
    void thousandDroppedRunsSurviveACrash(Setup setup) throws Exception {
        List<String> jobs = IntStream.range(0, 1000).mapToObj(i -> "job" + i).toList();
        LockOperations locks = connect(setup);
        JarNode node = start("web1", Release.CURRENT_JAR, links.yaml(stores, setup) + define(jobs));

        dropTriggers(node, jobs);
        awaitStored(locks, jobs, node);
        node.kill();
        node.start(Release.CURRENT_JAR);
        // A request waits for the node's first report, which can outlast the HTTP idle timeout on an overloaded host.
        retryUntilSuccess(node::problems);

        pollSlowly("all are listed", () -> missedRuns(node).size() == jobs.size());
        assertThat(answer(locks.status("job0")).ledger().fence()).isZero();
        node.trigger("job0", "by-hand");
        node.awaitDone("job0", "by-hand");
        pollSlowly("only that job is made up for", () -> missedRuns(node).size() == jobs.size() - 1);
    }

    @Test
    void runThatTheLastReleaseDroppedSurvivesItsUpgrade() throws Exception {
        LockOperations locks = connect(Setup.MYSQL);
        String settings = links.yaml(stores, Setup.MYSQL) + define(List.of("a"));
        JarNode old = start("web1", Release.LAST.jar(), settings);
        JarNode current = start("web2", Release.CURRENT_JAR, settings);

        dropTriggers(old, List.of("a"));
        awaitStored(locks, List.of("a"), current);
        old.start(Release.CURRENT_JAR);

        pollSlowly("it is still listed", () -> missedRuns(old).equals(List.of("missed-run a")));
    }

    @Test
    void lastReleaseKeepsAMissAndAnnouncesNoRecovery() throws Exception {
        try (NotificationSink webhook = new NotificationSink()) {
            LockOperations locks = connect(Setup.MYSQL);
            Optional<Instant> anHourAgo = Optional.of(Instant.now().minus(Duration.ofHours(1)));
            Ledger miss = OutageMarks.mark(Ledger.NONE, new OutageMarks.Miss(anHourAgo.get(), anHourAgo));
            answer(OutageMarks.store(locks.stores(), answer(locks.status("a")), miss));
            String notify = "notify: { targets: [{ webhook: '%s' }] }\n".formatted(webhook.url("/hook"));
            JarNode node = start("web1", Release.CURRENT_JAR, stores.yaml(Setup.MYSQL) + notify + define(List.of("a")));
            pollSlowly("the miss is notified", () -> !webhook.requests("/hook").isEmpty());

            node.start(Release.LAST.jar());
            pollSlowly("the alert is withdrawn", () -> webhook.requests("/hook").size() > 1);
            JsonObject ended = webhook.requests("/hook")
                    .get(1)
                    .body()
                    .getJsonArray("problems")
                    .getJsonObject(0);
            assertThat(ended.getMap()).containsEntry("kind", "missed-run").containsEntry("resolution", "removed");
            node.command("pause", "a");
            node.command("resume", "a");

            node.start(Release.CURRENT_JAR);
            pollSlowly("it is listed again", () -> missedRuns(node).equals(List.of("missed-run a")));
        }
    }

    private LockOperations connect(Setup setup) throws Exception {
        return stores.connect(stores.yaml(setup)).stores().operations();
    }

    private static String define(List<String> jobs) {
        return "defaults: { directory: ., command: ['true'], onInterrupt: repeat }\n"
                + "indexers: { %s: {} }\n".formatted(String.join(": {}, ", jobs));
    }

    @CanIgnoreReturnValue
    private JarNode start(String name, Path jar, String settings) throws Exception {
        JarNode node = new JarNode(name, folder, settings);
        nodes.add(node);
        node.start(jar);
        return node;
    }

    private void dropTriggers(JarNode node, List<String> jobs) throws Exception {
        links.cut(Setup.BOTH);
        List<Callable<HttpResponse<String>>> requests = jobs.stream()
                .<Callable<HttpResponse<String>>>map(job -> () -> node.http("POST", "/api/triggers/" + job, ""))
                .toList();
        for (var response : clients.invokeAll(requests)) {
            assertThat(response.get().statusCode()).isEqualTo(503);
            // An undecided trigger also gets 503, but it can still run when the stores return.
            assertThat(new JsonObject(response.get().body()).getMap()).containsEntry("reason", "unavailable");
        }
        links.restore();
    }

    private static void awaitStored(LockOperations locks, List<String> jobs, JarNode writer) throws Exception {
        try {
            pollSlowly("every store has every miss", () -> jobs.stream().allMatch(job -> isStored(locks, job)));
        } catch (AssertionError timeout) {
            List<String> missing =
                    jobs.stream().filter(job -> !isStored(locks, job)).toList();
            String state = "no miss is stored for %s.\nThe node's problems: %s\nIts log:\n%s";
            throw new AssertionError(state.formatted(missing, writer.problems(), writer.log()), timeout);
        }
    }

    private static boolean isStored(LockOperations locks, String job) {
        LockStatus status = answer(locks.status(job));
        return OutageMarks.missIn(status.ledger()).isPresent() && !OutageMarks.areUnstored(status, status.ledger());
    }

    private static List<String> missedRuns(JarNode node) throws Exception {
        return node.problems().stream()
                .filter(problem -> problem.startsWith("missed-run"))
                .toList();
    }
}
