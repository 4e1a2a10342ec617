package io.github.indexercoordinator.config.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Handles a Java update while this JVM is running. By default, a JVM starts processes through the JDK's program
 * {@code jspawnhelper}. An update removes that helper, or replaces it with one that rejects the running JVM.
 */
public final class LaunchMechanism {
    private static final String MECHANISM = "jdk.lang.Process.launchMechanism";
    private static final String WITH_HELPER = "POSIX_SPAWN";
    private static final boolean LINUX = "Linux".equals(System.getProperty("os.name"));

    /** The file attributes of {@code jspawnhelper} when it last started a process successfully. */
    private static volatile Map<String, Object> working = Map.of();

    private LaunchMechanism() {}

    /**
     * Makes this JVM start processes without the helper, unless the user has chosen a mechanism. Has no effect after
     * the first process has started. It sets a system property, so an embedded node must not call it.
     */
    public static void preferFork() {
        if (LINUX && System.getProperty(MECHANISM) == null) {
            // VFORK is cheaper, but JDK 25 deprecates it.
            System.setProperty(MECHANISM, "FORK");
        }
    }

    /**
     * Tests {@code jspawnhelper} if this JVM uses it and it is untested or has changed. Call this before starting a
     * process, not after a failed start: with more than 64 KiB of arguments and variables, Java waits forever for a
     * helper that has rejected the JVM.
     *
     * @throws IOException if a Java update keeps this JVM from starting processes
     */
    public static void check() throws IOException {
        if (LINUX && System.getProperty(MECHANISM, WITH_HELPER).equalsIgnoreCase(WITH_HELPER) && isBroken()) {
            throw new IOException(
                    "Java was updated while this application was running; restart the application, and add -D"
                            + MECHANISM + "=FORK to survive later updates");
        }
    }

    private static boolean isBroken() {
        Path helper = Path.of(System.getProperty("java.home"), "lib", "jspawnhelper");
        try {
            Map<String, Object> current =
                    Files.exists(helper) ? Files.readAttributes(helper, "fileKey,lastModifiedTime,size") : Map.of();
            if (current.isEmpty() || !current.equals(working)) {
                new ProcessBuilder("/bin/true").start();
                working = current;
            }
            return false;
        } catch (IOException failure) {
            String message = String.valueOf(failure.getMessage());
            // Signal 9 is not a rejection by the helper: it comes from outside, such as from the OOM killer.
            boolean rejected = message.contains("Failed to exec spawn helper") && !message.contains("signal: 9");
            return rejected || Files.notExists(helper);
        }
    }
}
