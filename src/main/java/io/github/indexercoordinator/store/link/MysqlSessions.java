package io.github.indexercoordinator.store.link;

import io.github.indexercoordinator.store.link.DatabaseSessions.Session;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.RowSet;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sessions of other programs with a MySQL server, known by the ends of their connections on this host. To see and to end those of another
 * user, ours needs the privileges PROCESS and CONNECTION ADMIN. May be used from any thread.
 */
public final class MysqlSessions implements DatabaseSessions {
    private static final Logger LOG = LoggerFactory.getLogger(MysqlSessions.class);
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Set<String> MISSING_RIGHTS = Set.of("1227", "1095");

    private static final String SEE = """
        SELECT ID AS id, HOST AS host, ID = CONNECTION_ID() AS own,
          CONCAT(@@global.read_only) IN ('0', 'OFF') AS writable,
          COMMAND NOT IN ('Sleep', 'Connect', 'Daemon', 'Binlog Dump', 'Binlog Dump GTID')
                AND USER <> 'system user' AS busy
        FROM information_schema.PROCESSLIST""";

    /** Fails without the PROCESS privilege, whereas the process list would silently omit other users' sessions. */
    private static final String REQUIRE_PROCESS = "SELECT 1 FROM information_schema.INNODB_TRX LIMIT 1";

    private final boolean sameUser;
    private final Vertx vertx;
    private final MysqlLink link;
    private final BootClock clock;
    private final AtomicBoolean missingRightsTold = new AtomicBoolean();

    /** @param clients the user that they have there; empty: nobody can say */
    public MysqlSessions(Vertx vertx, MysqlLink link, BootClock clock, String clients) {
        sameUser = clients.equals(link.address().user());
        this.vertx = vertx;
        this.link = link;
        this.clock = clock;
    }

    @Override
    public boolean isDatabase(InetSocketAddress remote) {
        MysqlAddress server = link.address();
        return remote.getPort() == server.port()
                && addresses(server.host()).anyMatch(address -> same(address, remote.getAddress()));
    }

    private static boolean same(InetAddress one, InetAddress other) {
        return one.equals(other) || (one.isLoopbackAddress() && other.isLoopbackAddress());
    }

    private static Stream<InetAddress> addresses(String host) {
        try {
            return Stream.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            LOG.debug("cannot resolve {}", host);
            return Stream.empty();
        }
    }

    @Override
    public Future<Boolean> kill(Set<InetSocketAddress> clients, Duration deadline) {
        return link.use(this::processList)
                .compose(sessions -> kill(sessions, clients))
                .recover(cause -> {
                    tell(cause);
                    return Future.succeededFuture(true);
                })
                .compose(left -> {
                    if (!left || clock.now().compareTo(deadline) >= 0) {
                        return Future.succeededFuture(!left);
                    }
                    return vertx.timer(PAUSE.toMillis()).compose(later -> kill(clients, deadline));
                });
    }

    private Future<RowSet<Row>> processList(MysqlSession session) {
        return sameUser ? session.query(SEE) : session.query(REQUIRE_PROCESS).compose(allowed -> session.query(SEE));
    }

    /** Whether there was one. */
    private Future<Boolean> kill(RowSet<Row> sessions, Set<InetSocketAddress> clients) {
        List<Future<?>> killed = new ArrayList<>();
        sessionsOf(clients, sessions).forEach(session -> killed.add(killSession(session)));
        return Future.join(killed).transform(all -> Future.succeededFuture(!killed.isEmpty()));
    }

    @Override
    public Future<?> killSession(Session session) {
        LOG.debug("killing session {}, whose client is gone", session.id());
        // This also fails if the session has just ended.
        return link.query("KILL CONNECTION " + session.id()).onFailure(this::tell);
    }

    @Override
    public Future<Set<Session>> identify(Set<InetSocketAddress> clients) {
        return link.query(SEE).map(rows -> sessionsOf(clients, rows));
    }

    private static Set<Session> sessionsOf(Set<InetSocketAddress> clients, RowSet<Row> rows) {
        ClientHosts hosts = new ClientHosts(clients, ownHost(rows));
        return rows.stream()
                .map(MysqlSessions::session)
                .filter(session -> hosts.include(session.client()))
                .collect(Collectors.toSet());
    }

    private static Session session(Row row) {
        return new Session(row.getLong("id"), row.getString("host"));
    }

    @Override
    public Future<Map<Session, Boolean>> list() {
        return link.query(SEE)
                .compose(rows -> rows.stream().noneMatch(row -> row.getInteger("writable") == 1)
                        ? Future.failedFuture("the process list comes from a read-only server")
                        : Future.succeededFuture(rows.stream()
                                .filter(row -> row.getInteger("own") == 0)
                                .collect(Collectors.toMap(
                                        MysqlSessions::session,
                                        row -> row.getInteger("busy") == 1,
                                        Boolean::logicalOr))));
    }

    @Override
    public Future<Boolean> seesAllUsers() {
        return link.query(REQUIRE_PROCESS)
                .map(true)
                .recover(cause -> isRefusal(cause) ? Future.succeededFuture(false) : Future.failedFuture(cause));
    }

    private static boolean isRefusal(Throwable cause) {
        return cause instanceof LinkFailure failure && MISSING_RIGHTS.contains(failure.code());
    }

    private void tell(Throwable cause) {
        if (!isRefusal(cause)) {
            LOG.debug("cannot kill the sessions of a stopped command", cause);
        } else if (missingRightsTold.compareAndSet(false, true)) {
            LOG.atWarn()
                    .addKeyValue("cause", cause.getMessage())
                    .log(
                            "cannot kill the MySQL statements of stopped commands, so their locks are held until they"
                                    + " expire; GRANT PROCESS, CONNECTION ADMIN (MySQL: CONNECTION_ADMIN; MariaDB before 10.5: SUPER) ON *.* TO the user {}",
                            link.address().user());
        }
    }

    private static String ownHost(RowSet<Row> sessions) {
        for (Row session : sessions) {
            if (session.getInteger("own") == 1) {
                return session.getString("host");
            }
        }
        return "";
    }

    /**
     * Clients of this host as the server's process list names them: {@code 10.0.0.7:40312}, or {@code web1.example.com:40312} where the
     * server looks up names.
     */
    private static final class ClientHosts {
        private final Set<InetSocketAddress> clients;
        private final String ownName;

        /** @param ownHost what it names a session of our own */
        ClientHosts(Set<InetSocketAddress> clients, String ownHost) {
            this.clients = clients;
            this.ownName = name(ownHost);
        }

        /** Whether a session is one of the clients'. */
        boolean include(String host) {
            String port = host.substring(host.lastIndexOf(':') + 1);
            return clients.stream()
                    .filter(client -> port.equals(Integer.toString(client.getPort())))
                    .anyMatch(client -> isAt(client.getAddress(), name(host)));
        }

        // An address must be the same. A name must be ours; to look it up would tell what another server knows.
        private boolean isAt(InetAddress address, String name) {
            return isAddress(name) ? parsed(name).anyMatch(address::equals) : name.equals(ownName);
        }

        private static boolean isAddress(String name) {
            return name.contains(":") || name.matches("[0-9.]+");
        }

        private static Stream<InetAddress> parsed(String address) {
            try {
                return Stream.of(InetAddress.getAllByName(address));
            } catch (UnknownHostException e) {
                return Stream.empty();
            }
        }

        private static String name(String host) {
            return host.substring(0, Math.max(0, host.lastIndexOf(':')));
        }
    }
}
