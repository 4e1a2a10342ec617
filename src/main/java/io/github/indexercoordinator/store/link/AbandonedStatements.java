package io.github.indexercoordinator.store.link;

import io.github.indexercoordinator.config.Digest;
import io.vertx.core.Future;
import java.security.SecureRandom;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Kills statements that the server is still running after the coordinator has closed their connection. No session
 * setting limits a commit that waits for a replica or for disk space, so each reconnect could otherwise leave one more
 * session behind.
 *
 * <p>Statements are recognized by an SQL comment. Connection ids would be unsafe: after a server restart, or behind a
 * proxy, the same id can belong to one of the shop's sessions.
 */
final class AbandonedStatements {
    private static final Logger LOG = LoggerFactory.getLogger(AbandonedStatements.class);

    /**
     * How many abandoned statements a new session tolerates. A single statement that cannot be killed must not make a
     * working server count as down.
     */
    private static final int TOLERATED = 1;

    private final String tag;
    private final String sameName;
    private final long overdueSeconds;

    AbandonedStatements(MysqlAddress address) {
        // Successive CLI commands on one host share a connection name, so each cleans up after its predecessors.
        sameName = "/* indexer-coordinator "
                + Digest.hex("SHA-256", address.name()).substring(0, 8);
        tag = sameName + " " + Long.toHexString(new SecureRandom().nextLong()) + " */ ";
        overdueSeconds = address.timeout().plusMillis(999).toSeconds();
    }

    /** The SQL comment to put in front of every statement of this connection. */
    String tag() {
        return tag;
    }

    /**
     * Kills the abandoned statements, using a new session. Fails if there were more than {@link #TOLERATED}, because
     * using the new session could leave yet another statement behind.
     */
    Future<Void> kill(MysqlSession session) {
        return find(session).transform(found -> {
            if (found.failed()) {
                LOG.debug("cannot read the MySQL process list", found.cause());
                return Future.succeededFuture();
            }
            Future<Void> killed = Future.succeededFuture();
            for (long id : found.result()) {
                killed = killed.compose(previous -> session.kill(id));
            }
            int count = found.result().size();
            return killed.compose(all -> count <= TOLERATED
                    ? Future.succeededFuture()
                    : Future.failedFuture(LinkFailure.notSent(session.title() + " is still running " + count
                            + " statements that timed out; see SHOW PROCESSLIST")));
        });
    }

    private Future<List<Long>> find(MysqlSession session) {
        return ProcessList.including(session, "INFO LIKE '" + sameName + "%'")
                .map(entries -> entries.stream()
                        .filter(this::isAbandoned)
                        .map(entry -> entry.session().id())
                        .toList());
    }

    private boolean isAbandoned(ProcessList.Entry entry) {
        return !entry.isOwn() && entry.statement().startsWith(entry.seconds() > overdueSeconds ? sameName : tag);
    }
}
