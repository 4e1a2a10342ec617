package io.github.indexercoordinator.config.host;

/** The environment variables that jobs and other programs must not inherit from a node. */
public final class NodeVariables {
    private NodeVariables() {}

    /**
     * Whether the variable must be withheld. {@code COORDINATOR_*} settings can hold passwords. With
     * {@code NOTIFY_SOCKET}, a job could report its own state to systemd as that of the node.
     */
    public static boolean isPrivate(String name) {
        return name.startsWith("COORDINATOR_") || name.equals("NOTIFY_SOCKET");
    }
}
