package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.EmbeddedNode;
import io.github.indexercoordinator.JobHandler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.mysqlclient.MySQLBuilder;
import io.vertx.sqlclient.Pool;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application shuts down during a run of a Java job, and closes what the job uses before it stops its node. */
@Tag("gate")
final class ApplicationShutdownIT {
    private static final String NO_STORE = "none";

    @AutoClose
    private final TestStores stores = new TestStores();

    private final Vertx vertx = Vertx.vertx();
    private final List<JsonObject> releases = new CopyOnWriteArrayList<>();

    @AfterEach
    void closeVertx() {
        answer(vertx.close());
    }

    @Test
    void runWhosePoolClosesWithVertxIsRepeated() throws Exception {
        stores.mysql().query("DO 0"); // Creates the database.
        Pool pool =
                MySQLBuilder.pool().connectingTo(stores.mysqlUri()).using(vertx).build();
        startRun(EmbeddedNode.builder(vertx), context -> queryUntilFailure(pool));

        answer(vertx.close());

        assertThat(releases).singleElement().satisfies(released -> {
            assertThat(released.getString("outcome")).isEqualTo("interrupted");
            assertThat(released.getString("outputTail")).containsIgnoringCase("closed");
        });
        assertAnotherNodeRepeatsTheRun();
    }

    @Test
    void runThatFailsWhileVertxClosesIsAbandonedWithOnInterruptFail() throws Exception {
        Promise<Void> work = Promise.promise();
        startRun(EmbeddedNode.builder(vertx).set("jobs.report.onInterrupt", "fail"), context -> work.future());

        Future<Void> closed = vertx.close();
        work.fail("the pool is closed");
        answer(closed);

        assertThat(releases).singleElement().satisfies(released -> {
            assertThat(released.getString("outcome")).isEqualTo("interrupted");
            assertThat(released.getBoolean("abandoned")).isTrue();
        });
    }

    @Test
    void successWhileVertxClosesStaysASuccess() throws Exception {
        Promise<Void> work = Promise.promise();
        startRun(EmbeddedNode.builder(vertx), context -> work.future());

        Future<Void> closed = vertx.close();
        work.complete();
        answer(closed);

        assertThat(releases).map(released -> released.getString("outcome")).containsExactly("succeeded");
    }

    @Test
    void failureWhileOnlyTheNodeStopsStaysAFailure() throws Exception {
        Promise<Void> work = Promise.promise();
        EmbeddedNode node = startRun(EmbeddedNode.builder(), context -> work.future());

        Future<Void> closed = node.close();
        work.fail("no prices");
        answer(closed);

        assertThat(releases).map(released -> released.getString("outcome")).containsExactly("failed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"stop-hook", "no-stop-hook"})
    void runThatAShutdownHookBreaksIsRepeated(String mode) throws Exception {
        String output = runApplication(redisUri(), mode);

        assertThat(output).containsOnlyOnce("the job has started");
        assertThat(output).containsSubsequence("released interrupted", "the executor is closed");
        assertAnotherNodeRepeatsTheRun();
    }

    @Test
    void nodeInAnExitingJvmQueuesTriggersAndIsNotReady() throws Exception {
        assertThat(runApplication(redisUri(), "no-stop-hook")).contains("decision: queued draining", "ready: false");
    }

    @Test
    void nodeInAnExitingJvmSkipsTriggersWithoutALockStore() throws Exception {
        assertThat(runApplication(NO_STORE, "no-stop-hook")).contains("decision: skipped draining");
    }

    @Test
    void jobThatExitsTheJvmCountsAsACrash() throws Exception {
        assertThat(runApplication(redisUri(), "job-exits")).doesNotContain("released ");

        JsonObject ledger = new JsonObject(stores.redis().command("HGET", "{indexer_lock:report}:ledger", "ledger"));
        assertThat(ledger.getInteger("tries")).isEqualTo(1);
    }

    private String redisUri() throws Exception {
        stores.redis().command("PING");
        return stores.redisServer().uri();
    }

    private static Future<?> queryUntilFailure(Pool pool) {
        return pool.query("DO SLEEP(0.1)").execute().compose(done -> queryUntilFailure(pool));
    }

    @CanIgnoreReturnValue
    private EmbeddedNode startRun(EmbeddedNode.Builder builder, JobHandler job) throws Exception {
        AtomicBoolean started = new AtomicBoolean();
        EmbeddedNode node = start(builder.asyncJob("report", context -> {
                    started.set(true);
                    return job.run(context);
                })
                .set("node", "closing"));
        answer(node.trigger("report"));
        eventually("the job has started", started::get);
        return node;
    }

    @CanIgnoreReturnValue
    private EmbeddedNode start(EmbeddedNode.Builder builder) throws Exception {
        EmbeddedNode node = answer(configure(builder, redisUri())
                .onEvent(event -> {
                    if (event.getString("event").equals("released")) {
                        releases.add(event);
                    }
                })
                .start());
        eventually("the node is ready", node::isReady);
        return node;
    }

    private void assertAnotherNodeRepeatsTheRun() throws Exception {
        releases.clear();
        start(EmbeddedNode.builder(stores.vertx())
                .set("node", "other")
                .job("report", context -> assertThat(context.attempt()).isEqualTo(2)));

        eventually("the run has been repeated", () -> !releases.isEmpty());
        assertThat(releases.get(0).getString("outcome")).isEqualTo("succeeded");
    }

    private static EmbeddedNode.Builder configure(EmbeddedNode.Builder builder, String redis) {
        builder.set("stop.wait", "1m").set("defaults.onInterrupt", "repeat");
        if (redis.equals(NO_STORE)) {
            return builder.set("redis.topology", "none");
        }
        return builder.redis(redis).set("redis.commandTimeout", "5s");
    }

    private static String runApplication(String redis, String mode) throws Exception {
        String classPath = System.getProperty("java.class.path");
        return Programs.run(Programs.java("-cp", classPath, Application.class.getName(), redis, mode));
    }

    /** Exits during a run. Its job fails as soon as a shutdown hook has closed its executor. */
    static final class Application {
        private final CountDownLatch started = new CountDownLatch(1);
        private final CountDownLatch executorClosed = new CountDownLatch(1);
        private final Promise<Void> released = Promise.promise();

        public static void main(String[] arguments) throws Exception {
            new Application().run(arguments[0], arguments[1]);
        }

        private void run(String redis, String mode) throws Exception {
            EmbeddedNode.Builder builder = configure(EmbeddedNode.builder(), redis);
            if (mode.equals("job-exits")) {
                builder.job("report", context -> System.exit(0))
                        .set("stop.wait", "0s")
                        .set("lock.killGrace", "1s");
            } else {
                builder.job("report", context -> failAfterClose());
            }
            EmbeddedNode node = answer(builder.onEvent(this::print).start());
            eventually("the node is ready", node::isReady);
            if (mode.equals("no-stop-hook")) {
                onShutdown(() -> closeAndTrigger(node));
            } else {
                onShutdown(node::stop);
                onShutdown(executorClosed::countDown);
            }
            var unused = node.trigger("report");
            started.await();
            System.exit(0);
        }

        private void failAfterClose() throws InterruptedException {
            System.out.println("the job has started");
            started.countDown();
            executorClosed.await();
            throw new IllegalStateException("the executor is closed");
        }

        private void closeAndTrigger(EmbeddedNode node) {
            executorClosed.countDown();
            answer(released.future());
            JsonObject decision = answer(node.trigger("report"));
            System.out.println("decision: " + decision.getString("event") + " " + decision.getString("reason"));
            System.out.println("ready: " + node.isReady());
        }

        private void print(JsonObject event) {
            if (event.getString("event").equals("released")) {
                System.out.println("released " + event.getString("outcome") + " " + event.getString("outputTail"));
                released.tryComplete();
            }
        }

        private static void onShutdown(Runnable hook) {
            Runtime.getRuntime().addShutdownHook(new Thread(hook));
        }
    }
}
