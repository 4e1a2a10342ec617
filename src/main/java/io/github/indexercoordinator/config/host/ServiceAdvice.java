package io.github.indexercoordinator.config.host;

import java.util.List;
import java.util.Map;

/**
 * Advice on how to control a node's process, such as how to restart it. It assumes that the node is deployed like the
 * current process: under systemd or in a container.
 */
public final class ServiceAdvice {
    /**
     * Variables that indicate a container. Kubernetes sets the first, and ECS the second. Podman and the shipped
     * Dockerfiles set the last.
     */
    private static final List<String> CONTAINER_VARIABLES =
            List.of("KUBERNETES_SERVICE_HOST", "ECS_CONTAINER_METADATA_URI_V4", "container");

    private static final boolean IN_CONTAINER = isContainer(System.getenv());

    private ServiceAdvice() {}

    public static boolean isContainer(Map<String, String> environment) {
        return CONTAINER_VARIABLES.stream().anyMatch(environment::containsKey);
    }

    /** The {@code systemctl} command for an action such as {@code restart}, or its equivalent in a container. */
    public static String of(String action) {
        if (IN_CONTAINER) {
            return forContainer(action);
        }
        return "systemctl " + action + " indexer-coordinator";
    }

    /** Like {@link #of}, but phrased as an instruction, such as "run sudo systemctl restart indexer-coordinator". */
    public static String instruction(String action) {
        if (IN_CONTAINER) {
            return forContainer(action);
        }
        return "run sudo " + of(action);
    }

    public static String forContainer(String action) {
        return switch (action) {
            case "status" -> "check the container's state and log";
            case "reload" -> "send SIGHUP to the node, or replace its container";
            default -> action + " the container";
        };
    }
}
