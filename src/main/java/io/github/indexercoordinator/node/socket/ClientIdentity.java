package io.github.indexercoordinator.node.socket;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The data by which a restarted node recognizes a socket client and finds out whether it is still alive.
 *
 * @param pid the process id that the client reports, which may be from another PID namespace
 * @param connection the rest of the client's {@code process} line
 * @param start the start time of the process in clock ticks, or {@link #NOT_VISIBLE}
 * @param user the client's user, as the kernel reports it
 * @param lifeline for a process that is not visible, the name of its file in {@link Lifelines}; otherwise empty
 */
record ClientIdentity(long pid, String connection, long start, String user, String lifeline) {
    /** No process has this start time. */
    static final long NOT_VISIBLE = -1;

    private static final Pattern WITH_NAMESPACE = Pattern.compile("\\S+ pidns=(\\d+)");

    /**
     * Identifies a client by the arguments of {@code process}.
     *
     * @throws IllegalArgumentException if the process is not visible and the client does not name its PID namespace
     */
    static ClientIdentity of(long pid, String connection, String user) {
        Matcher namespace = WITH_NAMESPACE.matcher(connection);
        boolean namesNamespace = namespace.matches();
        Optional<LocalProcess> process = namesNamespace && !isOwnNamespace(namespace.group(1))
                ? Optional.empty()
                : LocalProcess.of(pid).filter(found -> found.user().equals(user));
        if (process.isEmpty() && !namesNamespace) {
            throw new IllegalArgumentException("the node cannot see a process " + pid + " of " + user
                    + "; from another container, send: process PID RANDOM_WORD pidns=INODE");
        }
        return new ClientIdentity(
                pid, connection, process.map(LocalProcess::start).orElse(NOT_VISIBLE), user, "");
    }

    private static boolean isOwnNamespace(String inode) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/ns/pid"))
                    .toString()
                    .equals("pid:[" + inode + "]");
        } catch (IOException unknown) {
            return false;
        }
    }

    boolean visible() {
        return start != NOT_VISIBLE;
    }

    /** The client's process, if it is visible and alive. */
    Optional<LocalProcess> process() {
        return visible() ? LocalProcess.of(pid).filter(found -> found.start() == start) : Optional.empty();
    }

    ClientIdentity withLifeline(String name) {
        return new ClientIdentity(pid, connection, start, user, name);
    }

    boolean sameClient(ClientIdentity other) {
        // Version 0.1 stores no user. The user of a visible process has been checked against /proc.
        return pid == other.pid
                && connection.equals(other.connection)
                && start == other.start
                && (visible() || user.equals(other.user));
    }

    /** For example {@code php 4711 of www-data}. */
    String describe() {
        return process().map(LocalProcess::name).orElse("process") + " " + pid + " of " + user;
    }
}
