package io.github.indexercoordinator.lock.mysql;

import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.link.MysqlLink;
import io.github.indexercoordinator.link.MysqlSession;
import io.vertx.core.Future;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.Tuple;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the write counter of every job's row in one query, so that a poller fetches only the rows that changed. */
public record RowVersions(MysqlLink link, String table, LockKeys keys) {
    /** The counters by lock name. */
    public Future<Map<String, Long>> read() {
        String prefix = keys.of("");
        // Job names consist of characters from '-' to 'z'. Shared records start with '#' and stay outside this range.
        MysqlSession.Statement select = new MysqlSession.Statement(
                "SELECT name, writes FROM `" + table + "` WHERE name >= ? AND name < ?",
                Tuple.of(prefix + '-', prefix + '{'));
        return link.run(List.of(select)).map(results -> {
            Map<String, Long> versions = new HashMap<>();
            for (Row row : results.get(0)) {
                versions.put(row.getValue("name").toString().substring(prefix.length()), row.getLong("writes"));
            }
            return versions;
        });
    }
}
