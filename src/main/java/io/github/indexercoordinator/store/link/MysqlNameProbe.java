package io.github.indexercoordinator.store.link;

import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.RowSet;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

/**
 * Marks the MySQL server that a host name currently resolves to. The marker is a GET_LOCK, which needs no table and is
 * not replicated.
 *
 * <p>The probe's logins do not use the node's {@link LoginGate}, where they could delay a session that renews leases.
 * Instead, the pause grows steeply after each unfinished handshake, so that the total stays below {@code
 * max_connect_errors}.
 */
final class MysqlNameProbe implements NameWatch.Probe {
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(10);
    private static final Duration LONGEST_PAUSE = Duration.ofHours(12);
    private static final int PAUSE_FACTOR = 6;

    private final Vertx vertx;
    private final MysqlAddress address;
    private final BootClock clock;
    private Duration nextPause = FIRST_PAUSE;
    private Duration notBefore = Duration.ZERO;

    MysqlNameProbe(Vertx vertx, MysqlAddress address, BootClock clock) {
        this.vertx = vertx;
        this.address = address;
        this.clock = clock;
    }

    static NameWatch.Connection connection(MysqlLink link) {
        return new NameWatch.Connection(
                () -> link.peer().filter(peer -> link.isUp()),
                marker -> link.query(select("IS_USED_LOCK(" + lock(marker) + ") IS NOT NULL"))
                        .map(MysqlNameProbe::isTrue),
                link::followName);
    }

    @Override
    public String host() {
        return address.host();
    }

    @Override
    public <T> Future<T> withMarker(String marker, Supplier<Future<T>> read) {
        if (clock.now().compareTo(notBefore) < 0) {
            return Future.failedFuture("the next login is delayed to stay below max_connect_errors");
        }
        LoginGate gate = new LoginGate(clock, InstantSource.system());
        MysqlConnector connector = new MysqlConnector(vertx, address, address.timeout(), gate);
        Link.Opening<MysqlSession> opening = connector.open();
        return opening.session()
                .compose(session -> {
                    nextPause = FIRST_PAUSE;
                    return withMarker(session, marker, read)
                            .andThen(done -> session.lose(LinkFailure.notSent("the session is no longer needed")));
                })
                .andThen(done -> {
                    // A gate appoints a prober only after an unfinished handshake.
                    if (gate.isProber(connector)) {
                        slowDown();
                    }
                    opening.abandon().run();
                });
    }

    private static <T> Future<T> withMarker(MysqlSession session, String marker, Supplier<Future<T>> read) {
        return session.requireWritable()
                .compose(writable -> require(session, "CONCAT(@@innodb_read_only) IN ('0', 'OFF')"))
                .compose(writable -> require(session, "GET_LOCK(" + lock(marker) + ", 0)"))
                .compose(marked -> read.get())
                .compose(result ->
                        require(session, "RELEASE_LOCK(" + lock(marker) + ")").map(result));
    }

    private void slowDown() {
        notBefore = clock.now().plus(nextPause);
        nextPause = Collections.min(List.of(nextPause.multipliedBy(PAUSE_FACTOR), LONGEST_PAUSE));
    }

    private static Future<Void> require(MysqlSession session, String condition) {
        return session.query(select(condition)).compose(rows -> {
            if (!isTrue(rows)) {
                return Future.failedFuture(condition + " is not true on the server");
            }
            return Future.succeededFuture();
        });
    }

    /** Read-splitting proxies send a SELECT with FOR UPDATE to the primary. */
    private static String select(String condition) {
        return "SELECT " + condition + " FOR UPDATE";
    }

    private static String lock(String marker) {
        return "'indexer-coordinator/" + marker + "'";
    }

    private static boolean isTrue(RowSet<Row> rows) {
        return rows.stream().anyMatch(row -> String.valueOf(row.getValue(0)).equals("1"));
    }
}
