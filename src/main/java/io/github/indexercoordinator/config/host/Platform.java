package io.github.indexercoordinator.config.host;

/**
 * Detects Windows. It has no signals, process groups, Unix permissions or cron, so only Java jobs and the clients work
 * there.
 */
public final class Platform {
    private static final boolean WINDOWS = System.getProperty("os.name", "").startsWith("Windows");

    private Platform() {}

    public static boolean isWindows() {
        return WINDOWS;
    }

    /** The message for a feature that does not work on Windows. */
    public static String needsLinux(String feature) {
        return feature + " needs Linux; on Windows, use WSL or a Linux container";
    }
}
