package io.github.indexercoordinator.config.host;

/** The environment variables that jobs and other programs must not inherit from a node. */
public final class NodeVariables {
    private NodeVariables() {}

    /** Settings can hold passwords. With systemd's socket, a job would report its own state as that of the node. */
    public static boolean isPrivate(String name) {
        return name.startsWith("COORDINATOR_") || name.equals("NOTIFY_SOCKET");
    }
}
