package io.github.indexercoordinator.node.doctor;

import io.github.indexercoordinator.store.link.MysqlLink;
import io.vertx.core.Future;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.RowSet;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/**
 * The properties of a MySQL server that {@code doctor} checks.
 *
 * @param address host and port
 * @param now the time by the server's clock
 * @param flushAtCommit {@code innodb_flush_log_at_trx_commit}
 * @param grants the grants of the connected user, without their {@code IDENTIFIED} clauses
 */
public record MysqlServer(String address, String version, Instant now, long flushAtCommit, List<String> grants) {
    public MysqlServer {
        grants = List.copyOf(grants);
    }

    /** Queries a server for its properties. */
    public static Future<MysqlServer> query(MysqlLink link) {
        return link.query("SELECT VERSION(), CAST(UNIX_TIMESTAMP(NOW(6)) * 1000000 AS SIGNED),"
                        + " @@innodb_flush_log_at_trx_commit")
                .map(rows -> rows.iterator().next())
                .compose(facts -> link.query("SHOW GRANTS").map(grants -> read(link, facts, grants)));
    }

    private static MysqlServer read(MysqlLink link, Row facts, RowSet<Row> grants) {
        List<String> lines = new ArrayList<>();
        grants.forEach(grant -> lines.add(grant.getString(0).split(" IDENTIFIED ", 2)[0]));
        return new MysqlServer(
                link.address().hostAndPort(),
                facts.getString(0),
                Instant.EPOCH.plus(facts.getLong(1), ChronoUnit.MICROS),
                facts.getLong(2),
                lines);
    }
}
