package io.github.indexercoordinator.node.socket;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.node.socket.SlotSite.Exit;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.NotificationSink;
import io.github.indexercoordinator.testing.RedisProbe;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code exec --capture} through the launcher, and the reports about prefixed lines. */
@Tag("slow")
@Timeout(300)
final class ExecCaptureIT {
    private static final String CAPTURE = "exec -q --capture prefixed -- sh -c";

    @TempDir
    private Path folder;

    private SlotSite site(RedisProcess redis, String more) throws IOException {
        return new SlotSite(folder, "redis: { waitAfterStart: false, uris: [%s] }\n%s".formatted(redis.uri(), more));
    }

    @Test
    void failureIsReportedWithItsOutputOnRedis() throws Exception {
        try (RedisProcess redis = new RedisProcess().start()) {
            reportsMaskedOutput("redis: { waitAfterStart: false, uris: [%s] }".formatted(redis.uri()));
        }
    }

    @Test
    void failureIsReportedWithItsOutputOnMysql() throws Exception {
        Vertx vertx = Vertx.vertx();
        try (MariadbProcess mariadb = new MariadbProcess().start()) {
            new MysqlProbe(vertx, mariadb.uri("slots")).close(); // creates the database
            reportsMaskedOutput("redis: { topology: none }\nmysql: { uri: \"%s\" }".formatted(mariadb.uri("slots")));
        } finally {
            vertx.close().await(10, TimeUnit.SECONDS);
        }
    }

    private void reportsMaskedOutput(String stores) throws Exception {
        try (NotificationSink sink = new NotificationSink();
                SlotSite site = new SlotSite(
                        folder, stores + "\nnotify: { targets: [{ webhook: \"%s\" }] }".formatted(sink.url("/hook")))) {
            site.startNode("web1");
            Process call = site.command(
                    "exec -q --slot --capture prefixed -- sh -c",
                    "cat; printf '%s' \"denied: $CRON_TOKEN $0\" >&2; exit 3",
                    "--password=from-argument");
            call.outputWriter().append("input").flush();
            assertThat(Exit.of(call)).isEqualTo(new Exit(3, "input", "denied: from-variable --password=from-argument"));

            eventually("the failure is sent", () -> !sink.requests("/hook").isEmpty());
            String message = sink.requests("/hook").get(0).body().encode();
            assertThat(message)
                    .contains("[\"input\",\"denied: *** --password=***\"]", "exit code 3")
                    .doesNotContain("from-variable", "from-argument");

            Process follower = site.command("logs prefixed --follow");
            assertThat(follower.errorReader().lines().anyMatch(line -> line.contains("waiting for its next run")))
                    .isTrue();
            assertThat(Exit.of(site.command(CAPTURE, "echo later")).code()).isZero();
            assertThat(Exit.of(follower).out()).isEqualTo("later\n");
            Exit newest = Exit.of(site.command("logs prefixed --full"));
            assertThat(newest.out()).isEqualTo("later\n");
            assertThat(newest.code()).isZero();
            String remedy = message.replaceFirst(".*(logs prefixed --run=\\w+).*", "$1");
            assertThat(Exit.of(site.command(remedy)).out()).isEqualTo("input\ndenied: *** --password=***\n");
        }
    }

    @Test
    void captureForwardsStreamsAndSignals() throws Exception {
        try (RedisProcess redis = new RedisProcess().start();
                SlotSite site = site(redis, "")) {
            byte[] dump = new byte[1 << 20];
            new Random(1).nextBytes(dump);
            Files.write(folder.resolve("dump"), dump);
            Process slow = site.command(CAPTURE, "echo early error >&2; cat dump");
            assertThat(slow.errorReader().readLine()).isEqualTo("early error");
            assertThat(slow.getInputStream().readAllBytes()).isEqualTo(dump);
            assertThat(slow.waitFor()).isZero();
            assertThat(Exit.of(site.command("logs prefixed")).out())
                    .startsWith("[earlier output omitted]\n")
                    .endsWith("early error\n");

            Process closed = site.command(CAPTURE, "exec yes");
            closed.getInputStream().close();
            assertThat(closed.waitFor()).isEqualTo(141);

            Process unread = site.command(CAPTURE, "trap 'exit 7' TERM; head -c 100000 dump; echo full >&2; read x");
            assertThat(unread.errorReader().readLine()).isEqualTo("full");
            unread.toHandle().destroy();
            assertThat(unread.waitFor()).isEqualTo(7);

            Process merged = site.redirected("2>&1", CAPTURE, "for i in $(seq 200); do echo a; echo b >&2; done");
            assertThat(Exit.of(merged).out()).isEqualTo("a\nb\n".repeat(200));

            Process unnoticed = site.command(CAPTURE, "read x; echo backup");
            unnoticed.getInputStream().close();
            unnoticed.getOutputStream().close();
            assertThat(unnoticed.waitFor()).isEqualTo(74);

            Process withSuccessCode =
                    site.redirected(">/dev/full", "exec -q --capture once -- sh -c", "echo backup; exit 3");
            assertThat(withSuccessCode.waitFor()).isEqualTo(74);

            Exit full = Exit.of(site.redirected(">/dev/full", CAPTURE, "echo backup"));
            assertThat(full.code()).isEqualTo(74);
            assertThat(full.err()).contains("cannot write the command's output");
        }
    }

    @Test
    void leaseIsRenewedUntilASlowReaderHasAllOutput() throws Exception {
        try (RedisProcess redis = new RedisProcess().start();
                SlotSite site = site(redis, "")) {
            Process call = site.command(CAPTURE, "head -c 100000 /dev/zero; echo $INDEXER_LOCK_KEY >&2");
            String key = call.errorReader().readLine();
            Vertx vertx = Vertx.vertx();
            try {
                RedisProbe probe = new RedisProbe(vertx, redis.uri());
                for (int renewal = 0; renewal < 3; renewal++) {
                    AtomicLong before = new AtomicLong(Long.MAX_VALUE);
                    eventually("the lease is renewed", () -> {
                        long left =
                                requireNonNull(probe.rawCommand("pttl", key)).toLong();
                        return left > before.getAndSet(left);
                    });
                }
            } finally {
                vertx.close().await(10, TimeUnit.SECONDS);
            }
            assertThat(Exit.of(call)).isEqualTo(new Exit(0, "\0".repeat(100_000), ""));
        }
    }

    @Test
    void outputTailOfZeroKeepsNothing() throws Exception {
        try (RedisProcess redis = new RedisProcess().start();
                SlotSite site = site(redis, "events: { outputTail: 0 }")) {
            assertThat(Exit.of(site.command(CAPTURE, "echo private; exit 1"))).isEqualTo(new Exit(1, "private\n", ""));

            Exit logs = Exit.of(site.command("logs prefixed"));
            assertThat(logs.out()).isEmpty();
            assertThat(logs.err()).contains("cron's mail", "on web1").doesNotContain("private", "No run", "disks");
        }
    }

    @Test
    void captureWithoutASharedStoreRunsTheCommandWithAWarning() throws Exception {
        try (SlotSite site = new SlotSite(folder, "redis: { topology: none }")) {
            site.startNode("web1");
            assertThat(Exit.of(site.command("exec --capture prefixed -- echo ran")))
                    .isEqualTo(new Exit(0, "ran\n", "warning: --capture keeps no output without Redis or MySQL\n"));
        }
    }

    @Test
    void disabledJobSkipsExecSlotButAllowsPlainExec() throws Exception {
        try (RedisProcess redis = new RedisProcess().start();
                SlotSite site = site(redis, "jobs: { retired: { command: [], enabled: false } }")) {
            assertThat(Exit.of(site.exec("web1", "-q --slot retired", "echo ran")))
                    .isEqualTo(Exit.SILENT);
            assertThat(Exit.of(site.exec("web1", "retired", "echo $INDEXER_ID")).out())
                    .isEqualTo("retired\n");
        }
    }

    @Test
    void callsDuringAnOutageAreMissedRuns() throws Exception {
        try (RedisProcess redis = new RedisProcess().start();
                SlotSite site = site(redis, "")) {
            site.startNode("web1");
            redis.kill();
            Process jvm = site.command("exec -q --slot --capture late -- true");
            assertThat(site.exec("web1", "-q --slot prefixed", "true").waitFor())
                    .isEqualTo(69);
            assertThat(jvm.waitFor()).isEqualTo(69);

            redis.start();
            eventually("both are reported", () -> {
                String status = Exit.of(site.command("status")).out();
                return status.contains("prefixed missed a run") && status.contains("late missed a run");
            });
        }
    }
}
