package io.github.indexercoordinator.store.link;

import static io.github.indexercoordinator.store.link.DatabaseSessions.isRefusal;

import io.github.indexercoordinator.event.LogLine;
import io.github.indexercoordinator.guard.TcpConnection;
import io.github.indexercoordinator.guard.TcpTable;
import io.github.indexercoordinator.store.link.DatabaseSessions.Session;
import io.github.indexercoordinator.store.link.ProcessList.Entry;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The sessions that other programs on this host have with a MySQL server. May be used from any thread.
 */
public final class MysqlSessions implements DatabaseSessions {
    /** What a user needs to see and kill the sessions of other users. */
    public static final String PRIVILEGES = "PROCESS, CONNECTION ADMIN (MySQL: CONNECTION_ADMIN, and SYSTEM_USER if a"
            + " job's account has it; MariaDB before 10.5: SUPER)";

    private static final Logger LOG = LoggerFactory.getLogger(MysqlSessions.class);

    /** Fails without the PROCESS privilege, whereas the process list would silently omit other users' sessions. */
    private static final String REQUIRE_PROCESS = "SELECT 1 FROM information_schema.INNODB_TRX LIMIT 1";

    /** Finds a routine or trigger that may run as another account. MariaDB lists a hidden definer as NULL. */
    private static final String FOREIGN_ROUTINE =
            """
            SELECT 1 FROM information_schema.ROUTINES WHERE SECURITY_TYPE = 'DEFINER' AND ROUTINE_SCHEMA <> 'sys' AND %1$s
            UNION ALL SELECT 1 FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA <> 'sys' AND %1$s LIMIT 1""".formatted("NOT (CAST(DEFINER AS BINARY) <=> CAST(CURRENT_USER() AS BINARY))");

    /** MariaDB runs only the first comment, and MySQL only the second. */
    private static final String EXPLAIN = "/*M! SHOW */ EXPLAIN FOR /*!50700 CONNECTION */ ";

    private static final String UNKNOWN_SESSION = "1094";

    /** The process list counts whole seconds, by the server's clock. */
    private static final Duration TIME_TOLERANCE = Duration.ofSeconds(2);

    private final boolean sameUser;
    private final Vertx vertx;
    private final MysqlLink link;
    private final Function<String, Stream<InetAddress>> resolver;
    private final TcpTable tcp = new TcpTable(Path.of("/proc"));
    private final AtomicBoolean missingPrivilegesLogged = new AtomicBoolean();

    /**
     * Creates a view of the sessions on the server of {@code link}.
     *
     * @param clients the MySQL user as which the other programs log in; empty if it is unknown
     */
    public MysqlSessions(Vertx vertx, MysqlLink link, String clients) {
        this(vertx, link, clients, ClientRoute::resolve);
    }

    /** @param resolver returns a host's addresses, or none if the lookup fails */
    MysqlSessions(Vertx vertx, MysqlLink link, String clients, Function<String, Stream<InetAddress>> resolver) {
        this.resolver = resolver;
        sameUser = clients.equals(link.address().user());
        this.vertx = vertx;
        this.link = link;
    }

    @Override
    public Peer classify(InetSocketAddress remote) {
        MysqlAddress server = link.address();
        if (remote.getPort() != server.port()) {
            return Peer.OTHER;
        }
        // Compare with our own connection's peer first, because a name lookup can fail or hang.
        if (link.peer().filter(own -> same(own, remote.getAddress())).isPresent()) {
            return Peer.DATABASE;
        }
        List<InetAddress> addresses = resolver.apply(server.host()).toList();
        if (addresses.isEmpty()) {
            return Peer.UNKNOWN;
        }
        return addresses.stream().anyMatch(address -> same(address, remote.getAddress())) ? Peer.DATABASE : Peer.OTHER;
    }

    private static boolean same(InetAddress one, InetAddress other) {
        return one.equals(other) || (one.isLoopbackAddress() && other.isLoopbackAddress());
    }

    @Override
    public Future<Optional<Set<Session>>> identify(Set<InetSocketAddress> clients) {
        return match(() -> clients).compose(found -> {
            if (found.isEmpty() || found.get().byPortAlone().isEmpty()) {
                return Future.succeededFuture(found.map(Matches::byAddress));
            }
            // In an incomplete list, the only session with a port can be that of an external client.
            return seesAllUsers().map(complete -> found.map(complete ? Matches::all : Matches::byAddress));
        });
    }

    @Override
    public Future<Optional<Set<Session>>> identifyClosed(Set<TcpConnection> connections) {
        Future<?> visible = link.use(own -> sameUser ? requireOwnUserVisible(own) : requireProcess(own));
        return visible.compose(allowed -> match(() -> stillClosed(connections)))
                .map(found -> found.filter(matches -> !matches.doubtful()).map(Matches::byAddress))
                .onFailure(this::logKillFailure);
    }

    /** Fails like {@link #requireProcess}, but only if another account's routine or trigger could hide a session. */
    private static Future<Void> requireOwnUserVisible(MysqlSession own) {
        return requireProcess(own).recover(cause -> {
            if (!isRefusal(cause)) {
                return Future.failedFuture(cause);
            }
            return own.query(FOREIGN_ROUTINE)
                    .compose(found -> found.size() == 0 ? Future.succeededFuture() : Future.failedFuture(cause));
        });
    }

    /**
     * Fails without the PROCESS privilege. A character conversion error counts as success, because the server checks
     * the privilege before it converts any statement's text.
     */
    private static Future<Void> requireProcess(MysqlSession own) {
        return own.query(REQUIRE_PROCESS)
                .<Void>mapEmpty()
                .recover(cause ->
                        ProcessList.isConversionError(cause) ? Future.succeededFuture() : Future.failedFuture(cause));
    }

    private Set<InetSocketAddress> stillClosed(Set<TcpConnection> connections) {
        Set<TcpConnection> open = tcp.all();
        return connections.stream()
                .filter(connection -> !open.contains(connection))
                .map(TcpConnection::local)
                .collect(Collectors.toSet());
    }

    private record Listing(List<Entry> rows, Optional<InetSocketAddress> local) {}

    /**
     * The sessions of some local addresses.
     *
     * @param byPortAlone the sessions that are listed under another host, as in another account's routine. Each is the
     *     only one with the port of a connection that is still open.
     * @param doubtful whether a statement that is listed under another host has the port of an unmatched address
     */
    private record Matches(Set<Session> byAddress, Set<Session> byPortAlone, boolean doubtful) {
        Set<Session> all() {
            return Stream.concat(byAddress.stream(), byPortAlone.stream()).collect(Collectors.toSet());
        }
    }

    /**
     * Finds the sessions of these local addresses in the process list.
     *
     * @param clients called after the process list was read, on a thread that may block
     */
    private Future<Optional<Matches>> match(Supplier<Set<InetSocketAddress>> clients) {
        return readListing()
                .compose(list -> vertx.executeBlocking(
                        () -> directRoute(list).map(route -> sessionsOf(clients.get(), route, list.rows())),
                        /* ordered= */ false));
    }

    private Future<Listing> readListing() {
        return link.use(session -> ProcessList.all(session).map(rows -> new Listing(rows, session.localAddress())));
    }

    private Optional<ClientRoute> directRoute(Listing list) {
        return list.rows().stream()
                .filter(Entry::isOwn)
                .findFirst()
                .map(own -> new ClientRoute(
                        own.session().client(),
                        list.local(),
                        link.address().port(),
                        own.server().getInteger("port"),
                        own.server().getString("name")))
                .filter(route -> route.isDirect(tcp::all));
    }

    private Matches sessionsOf(Set<InetSocketAddress> clients, ClientRoute route, List<Entry> rows) {
        Set<Session> byAddress = new HashSet<>();
        Set<Session> byPortAlone = new HashSet<>();
        boolean doubtful = false;
        for (InetSocketAddress client : clients) {
            List<Entry> samePort =
                    rows.stream().filter(row -> row.session().hasPortOf(client)).toList();
            List<Session> shown = samePort.stream()
                    .map(Entry::session)
                    .filter(session -> route.shows(session.client(), client))
                    .toList();
            byAddress.addAll(shown);
            if (shown.isEmpty() && samePort.stream().anyMatch(Entry::busy)) {
                doubtful = true;
                if (samePort.size() == 1 && isConnected(client)) {
                    byPortAlone.add(samePort.get(0).session());
                }
            }
        }
        return new Matches(byAddress, byPortAlone, doubtful);
    }

    private boolean isConnected(InetSocketAddress client) {
        return openConnections().stream().anyMatch(open -> open.local().equals(client));
    }

    /** The server's address is ignored, because a failover may have changed it. */
    private List<TcpConnection> openConnections() {
        return tcp.all().stream()
                .filter(connection ->
                        connection.remote().getPort() == link.address().port())
                .toList();
    }

    @Override
    public Future<Remaining> kill(Set<Session> sessions) {
        if (sessions.isEmpty()) {
            return Future.succeededFuture(Remaining.NONE);
        }
        String ids = sessions.stream()
                .map(session -> Long.toString(session.id()))
                .collect(Collectors.joining(", ", " (", ")"));
        // List and kill in one operation, so that a session has little time to start another statement in between.
        return link.use(own -> ProcessList.including(own, "ID IN" + ids)
                        .map(rows -> rows.stream()
                                .filter(row -> sessions.contains(row.session()))
                                .toList())
                        .compose(rows -> kill(own, rows))
                        .compose(listed -> withHidden(own, sessions, listed)))
                .onFailure(this::logKillFailure);
    }

    /**
     * Adds the sessions that exist although they are not listed. Without the PROCESS privilege, that applies to a
     * session while it runs another account's routine or trigger. It cannot be killed until that has returned.
     */
    private static Future<Remaining> withHidden(MysqlSession own, Set<Session> sessions, Remaining listed) {
        if (listed.sessions().containsAll(sessions)) {
            return Future.succeededFuture(listed);
        }
        return isAllowed(requireProcess(own)).compose(complete -> {
            Set<Session> remaining = new HashSet<>(listed.sessions());
            Future<?> checked = Future.succeededFuture();
            for (Session session : sessions) {
                if (!complete && !listed.sessions().contains(session)) {
                    checked = checked.compose(previous -> exists(own, session))
                            .map(exists -> exists && remaining.add(session));
                }
            }
            return checked.map(done -> new Remaining(remaining, listed.inMaintenance(), listed.refused()));
        });
    }

    /** Asks for the session's query plan, because the server checks the id before the privileges. */
    private static Future<Boolean> exists(MysqlSession own, Session session) {
        return own.query(EXPLAIN + session.id())
                .map(true)
                .otherwise(cause ->
                        !(cause instanceof LinkFailure failure && failure.code().equals(UNKNOWN_SESSION)));
    }

    private Future<Remaining> kill(MysqlSession own, List<Entry> rows) {
        Set<Session> listed = new HashSet<>();
        Set<Session> refused = new HashSet<>();
        Optional<Session> inMaintenance = Optional.empty();
        Future<?> killed = Future.succeededFuture();
        for (Entry row : rows) {
            Session session = row.session();
            listed.add(session);
            boolean maintains = TableMaintenance.isRunning(row.statement(), row.state());
            if (maintains) {
                inMaintenance = Optional.of(session);
            }
            if (!maintains || row.server().getInteger("soft_kill") == 1) {
                killed = killed.compose(previous -> kill(own, session)).recover(cause -> {
                    if (isRefusal(cause)) {
                        refused.add(session);
                    }
                    return Future.succeededFuture(); // KILL also fails if the session has just ended.
                });
            }
        }
        return killed.map(new Remaining(listed, inMaintenance, refused));
    }

    private Future<?> kill(MysqlSession own, Session session) {
        LOG.debug("killing session {}, whose client is gone", session.id());
        return own.query(MysqlSession.killStatement(session.id())).onFailure(this::logKillFailure);
    }

    @Override
    public void killLater(Leftovers leftovers) {
        SessionCleanup.Server server = new SessionCleanup.Server() {
            @Override
            public Future<Optional<Set<Session>>> findOrphans(Leftovers remaining, Duration age) {
                return MysqlSessions.this.findOrphans(remaining, age);
            }

            @Override
            public Future<Remaining> kill(Set<Session> sessions) {
                return MysqlSessions.this.kill(sessions);
            }

            @Override
            public void after(Duration delay, Runnable action) {
                link.after(delay, action);
            }
        };
        new SessionCleanup(leftovers, server, () -> Duration.ofNanos(System.nanoTime())).start();
    }

    /**
     * The sessions that still belong to a run that ended some time ago. Since then, the server may have restarted and
     * reused their ids, and other clients may have reused their ports.
     *
     * @param age a lower bound of the time since the run's processes exited
     * @return empty if sessions cannot be identified, as with {@link #identify}
     */
    Future<Optional<Set<Session>>> findOrphans(Leftovers run, Duration age) {
        return readListing()
                .compose(list -> vertx.executeBlocking(
                        () -> directRoute(list).map(route -> orphansOf(run, age, route, list.rows())),
                        /* ordered= */ false));
    }

    private Set<Session> orphansOf(Leftovers run, Duration age, ClientRoute route, List<Entry> rows) {
        List<TcpConnection> open = openConnections();
        Set<Session> orphans = new HashSet<>();
        for (Entry row : rows) {
            Session session = row.session();
            // A port alone proves nothing: a container behind this host's address may be using it now.
            boolean predatesExit = row.seconds() >= age.minus(TIME_TOLERANCE).toSeconds();
            boolean identified = run.sessions().contains(session);
            boolean mayBeOwn = identified || isAmong(session, run.unidentified(), route);
            if (!mayBeOwn || open.stream().map(TcpConnection::local).anyMatch(session::hasPortOf)) {
                continue;
            }
            if (identified || predatesExit) {
                orphans.add(session);
            } else {
                LogLine.at(LOG, Level.WARN)
                        .addKeyValue("indexer", run.job())
                        .addKeyValue("run", run.runId())
                        .addKeyValue("session", session.id())
                        .log("this MySQL session may belong to a stopped run, but is not killed because that is"
                                + " uncertain; check whether it holds row locks");
            }
        }
        return orphans;
    }

    private static boolean isAmong(Session session, Collection<TcpConnection> connections, ClientRoute route) {
        return connections.stream().anyMatch(connection -> route.shows(session.client(), connection.local()));
    }

    @Override
    public Future<Map<Session, Boolean>> list() {
        return link.use(ProcessList::all)
                .compose(rows -> rows.stream().noneMatch(row -> row.server().getInteger("writable") == 1)
                        ? Future.failedFuture("the process list comes from a read-only server")
                        : Future.succeededFuture(rows.stream()
                                .filter(row -> !row.isOwn())
                                .collect(Collectors.toMap(Entry::session, Entry::busy, Boolean::logicalOr))));
    }

    @Override
    public Future<Boolean> seesAllUsers() {
        return link.use(own -> isAllowed(requireProcess(own)));
    }

    @Override
    public Future<Boolean> seesOwnUser() {
        return link.use(own -> isAllowed(requireOwnUserVisible(own)));
    }

    private static Future<Boolean> isAllowed(Future<?> attempt) {
        return attempt.map(true)
                .recover(cause -> isRefusal(cause) ? Future.succeededFuture(false) : Future.failedFuture(cause));
    }

    private void logKillFailure(Throwable cause) {
        if (!isRefusal(cause)) {
            LOG.debug("cannot kill the sessions of a stopped command", cause);
        } else if (missingPrivilegesLogged.compareAndSet(false, true)) {
            LOG.atWarn()
                    .addKeyValue("cause", cause.getMessage())
                    .log(
                            "cannot kill the MySQL statements of stopped commands, so their locks are held until they"
                                    + " expire; GRANT " + PRIVILEGES + " ON *.* TO the user {}",
                            link.address().user());
        }
    }
}
