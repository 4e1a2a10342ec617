package io.github.indexercoordinator.node.doctor;

import io.github.indexercoordinator.store.link.DatabaseSessions;
import io.github.indexercoordinator.store.link.MysqlSessions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks a MySQL server that responds and grants leases. {@link StoreChecks} reports a failed connection. */
public final class MysqlChecks {
    private static final String MYSQL = "mysql";
    private static final Pattern GLOBAL_GRANT = Pattern.compile("GRANT ([A-Za-z_, ]+) ON \\*\\.\\* TO ");

    private static final Finding UNIDENTIFIABLE_SESSIONS = Finding.warning(
            MYSQL,
            DatabaseSessions.UNIDENTIFIABLE + "; it kills none of them, and a stopped or crashed run that was connected"
                    + " keeps its lock until the lease expires",
            "connect the node and its jobs directly to the server over TCP, if a statement can outlast lock.ttl");

    private static final Finding SHOP_USES_SOCKET = Finding.warning(
            MYSQL,
            "Magento connects through a Unix socket, so the node cannot kill a stopped run's statements;"
                    + " the run keeps its lock until the lease expires, and a longer statement can overlap the next run",
            "check that Magento's MySQL account can log in over TCP (mysql -h 127.0.0.1 -u USER -p);"
                    + " then set the database host in app/etc/env.php to 127.0.0.1 or 127.0.0.1:PORT,"
                    + " remove any unix_socket, and restart the nodes");

    private MysqlChecks() {}

    /**
     * Returns the results of all checks, including those that passed.
     *
     * @param sharesUser whether commands connect as the node's MySQL user, which can see and kill its own sessions
     * @param identifiesSessions whether this host can identify a job's sessions
     * @param shopUsesSocket whether Magento connects through a Unix socket
     */
    public static List<Finding> of(
            MysqlServer facts, boolean sharesUser, boolean identifiesSessions, boolean shopUsesSocket) {
        List<Finding> findings = new ArrayList<>(List.of(
                Finding.ok(MYSQL, facts.address() + " (" + facts.version() + ") is up and grants leases"),
                durability(facts)));
        Finding privileges = sessions(facts, sharesUser);
        if ((identifiesSessions && !shopUsesSocket) || privileges.grade() != Finding.Grade.OK) {
            findings.add(privileges);
        }
        if (shopUsesSocket) {
            findings.add(SHOP_USES_SOCKET);
        } else if (!identifiesSessions) {
            findings.add(UNIDENTIFIABLE_SESSIONS);
        }
        return List.copyOf(findings);
    }

    private static Finding durability(MysqlServer facts) {
        return facts.flushAtCommit() == 1
                ? Finding.ok(MYSQL, "commits are durable (innodb_flush_log_at_trx_commit 1)")
                : Finding.warning(
                        MYSQL,
                        "innodb_flush_log_at_trx_commit is " + facts.flushAtCommit() + ": a crash can lose leases",
                        "set it to 1");
    }

    private static Finding sessions(MysqlServer facts, boolean sharesUser) {
        boolean sees = sharesUser || granted(facts, "PROCESS");
        boolean ends = sharesUser || granted(facts, "CONNECTION ADMIN", "CONNECTION_ADMIN", "SUPER");
        if (sees && ends) {
            boolean anyAccount = sharesUser || !hasSystemUsers(facts) || granted(facts, "SYSTEM_USER");
            return Finding.ok(
                    MYSQL,
                    "the user has the privileges to kill statements left behind by stopped commands"
                            + (anyAccount ? "" : ", unless their account has SYSTEM_USER, as root does"));
        }
        return Finding.warning(
                MYSQL,
                "the user cannot " + (sees ? "kill" : "see") + " statements left behind by stopped commands,"
                        + " so such a run " + (sees ? "waits for them" : "keeps its lock until the lease expires"),
                "GRANT " + MysqlSessions.PRIVILEGES + " ON *.* to the user");
    }

    private static boolean hasSystemUsers(MysqlServer facts) {
        return !facts.version().contains("MariaDB") && !facts.version().startsWith("5.");
    }

    private static boolean granted(MysqlServer facts, String... privileges) {
        List<String> enough = new ArrayList<>(List.of(privileges));
        enough.add("ALL PRIVILEGES");
        return facts.grants().stream().flatMap(MysqlChecks::globalPrivileges).anyMatch(enough::contains);
    }

    /**
     * Returns the global privileges in a line of {@code SHOW GRANTS}. Only the privilege list is read, because the name
     * of a user, schema or table can look like a privilege.
     */
    private static Stream<String> globalPrivileges(String grant) {
        Matcher line = GLOBAL_GRANT.matcher(grant);
        return line.lookingAt()
                ? Arrays.stream(line.group(1).toUpperCase(Locale.ROOT).split(","))
                        .map(String::strip)
                : Stream.empty();
    }
}
