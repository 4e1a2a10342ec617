package io.github.indexercoordinator.bench;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.TlsSettings;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.store.link.LinkListener;
import io.github.indexercoordinator.store.link.MysqlAddress;
import io.github.indexercoordinator.store.link.RedisAddress;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.mysql.MysqlLockStore;
import io.github.indexercoordinator.store.mysql.MysqlNames;
import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.Ports;
import io.github.indexercoordinator.testing.Site;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.mysqlclient.MySQLConnectOptions;
import io.vertx.mysqlclient.MySQLConnection;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.RowSet;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Measures the start of a run with MySQL while Redis is known to be down, alternating with a bare committed UPDATE.
 * Also counts the round trips of a run.
 */
final class FallbackPart implements Bench.Part {
    private static final String DATABASE = "shop";
    private static final int WARMING = 300;
    private static final int TIMES = 500;

    /**
     * One read, three round trips to take the row and its GET_LOCK, two to record the run (see LockRound), and two to
     * release.
     */
    private static final int ROUND_TRIPS = 8;

    @Override
    public void measure(Site site, Report report) throws Exception {
        MariadbProcess mariadb = MariadbProcess.shared();
        Vertx vertx = Vertx.vertx();
        try (FaultProxy proxy = new FaultProxy("127.0.0.1", mariadb.port())) {
            LockStores direct = stores(vertx, mariadb.port());
            RunCycle cycle = answering(vertx, direct);
            MySQLConnection connection = connection(vertx, mariadb.port());
            times(report, "on this host", cycle, update(connection));
            // The proxy counts requests but adds latency, so the measurement above connects directly.
            LockStores proxied = stores(vertx, proxy.port());
            RunCycle counted = answering(vertx, proxied);
            trips(report, counted, proxy);
            MySQLConnection distant = connection(vertx, proxy.port());
            Cycle bare = update(distant);
            for (int micros : new int[] {250, 500, 1_000}) {
                proxy.setLatency(Duration.of(micros, ChronoUnit.MICROS));
                times(report, "%d µs away".formatted(micros), counted, bare);
            }
            Future.join(direct.close(), proxied.close(), connection.close(), distant.close())
                    .await(10, TimeUnit.SECONDS);
        }
        vertx.close().await(10, TimeUnit.SECONDS);
    }

    private static RunCycle answering(Vertx vertx, LockStores stores) throws Exception {
        RunCycle cycle = new RunCycle(vertx, stores);
        Eventually.eventually("MySQL responds", () -> once(cycle).succeeded());
        return cycle;
    }

    /** Returns two lock stores: a Redis that is down, and the MySQL on this port. */
    private static LockStores stores(Vertx vertx, int port) {
        RedisAddress dead = RedisAddress.of("redis://127.0.0.1:" + Ports.free(), Duration.ofSeconds(1), "bench");
        RedisLink redis = new RedisLink(vertx, dead, new Random(1), LinkListener.NONE);
        MysqlAddress address = new MysqlAddress(
                MariadbProcess.uri(port, DATABASE),
                () -> "",
                TlsSettings.STANDARD,
                Duration.ofSeconds(1),
                Duration.ofMinutes(5),
                "bench");
        MysqlLockStore mysql = new MysqlLockStore(
                vertx, address, MysqlNames.standard(DATABASE), /* grants= */ true, new Random(1), LinkListener.NONE);
        List<LockStores.Member> members =
                new ArrayList<>(CyclesPart.stores(redis, redis).members());
        members.replaceAll(member -> new LockStores.Member(member.store(), false, member.commandTimeout()));
        members.add(new LockStores.Member(mysql, false, Duration.ofSeconds(1)));
        return new LockStores(members);
    }

    @CanIgnoreReturnValue
    private static Future<?> once(Cycle cycle) throws Exception {
        Future<?> done = cycle.once("bench");
        done.otherwiseEmpty().await(10, TimeUnit.SECONDS);
        return done;
    }

    private static MySQLConnection connection(Vertx vertx, int port) throws Exception {
        return MySQLConnection.connect(vertx, MySQLConnectOptions.fromUri(MariadbProcess.uri(port, DATABASE)))
                .await(10, TimeUnit.SECONDS);
    }

    private static Cycle bare(MySQLConnection connection, String statement) {
        return slot -> {
            Future<RowSet<Row>> answer = connection.query(statement).execute();
            return answer;
        };
    }

    /** The baseline: one committed update of one row, which is the minimum for a run with MySQL. */
    private static Cycle update(MySQLConnection connection) throws Exception {
        once(bare(connection, "CREATE TABLE IF NOT EXISTS bench (n INT NOT NULL) ENGINE = InnoDB"));
        once(bare(connection, "TRUNCATE bench"));
        once(bare(connection, "INSERT INTO bench VALUES (0)"));
        return bare(connection, "UPDATE bench SET n = n + 1");
    }

    private static void times(Report report, String where, RunCycle cycle, Cycle bare) throws Exception {
        nanos(cycle, bare, WARMING);
        Samples[] taken = nanos(cycle, bare, TIMES);
        double ratio = taken[0].median() / taken[1].median();
        report.row(
                "Redis known to be down: starting a run with MySQL " + where,
                "p50 %s, a bare UPDATE, committed, %s: × %.1f"
                        .formatted(Samples.micros(taken[0].median()), Samples.micros(taken[1].median()), ratio));
    }

    /** Times run starts and bare updates alternately. Returns the samples of the starts, then those of the updates. */
    @CanIgnoreReturnValue
    private static Samples[] nanos(RunCycle cycle, Cycle bare, int count) throws Exception {
        long[] starts = new long[count];
        long[] bares = new long[count];
        for (int i = 0; i < count; i++) {
            long begun = System.nanoTime();
            once(bare);
            bares[i] = System.nanoTime() - begun;
            starts[i] = cycle.nanosToBegin("bench");
        }
        return new Samples[] {Samples.ofNanos(starts), Samples.ofNanos(bares)};
    }

    private static void trips(Report report, RunCycle cycle, FaultProxy proxy) throws Exception {
        long before = proxy.requests();
        for (int i = 0; i < TIMES; i++) {
            once(cycle);
        }
        double each = (proxy.requests() - before) / (double) TIMES;
        report.check(
                "… round trips to MySQL per run, from lock to release",
                "%.2f".formatted(each),
                "≤ " + ROUND_TRIPS,
                each < ROUND_TRIPS + 0.05);
    }
}
