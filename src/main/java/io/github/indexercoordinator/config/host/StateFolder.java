package io.github.indexercoordinator.config.host;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Locates the state directory, where this user's nodes on this host keep the data that must survive a restart. */
public final class StateFolder {
    private static final Path SYSTEM = Path.of("/var/lib");
    private static final String NAME = "indexer-coordinator";

    private StateFolder() {}

    /**
     * Returns the default state directory, which need not exist. It is {@code $XDG_STATE_HOME/indexer-coordinator} if
     * that variable is an absolute path. Otherwise it is {@code /var/lib/indexer-coordinator} if this user can write
     * there or has no home directory, and {@code ~/.local/state/indexer-coordinator} if not.
     *
     * @param environment the process's environment variables
     * @param home the user's home directory
     */
    public static Path defaultPath(Map<String, String> environment, Path home) {
        return defaultPath(environment, home, SYSTEM);
    }

    /** Like {@link #defaultPath(Map, Path)}, with {@code system} instead of {@code /var/lib}. */
    public static Path defaultPath(Map<String, String> environment, Path home, Path system) {
        String state = environment.getOrDefault("XDG_STATE_HOME", "");
        if (state.startsWith("/")) {
            return Path.of(state, NAME);
        }
        Path ours = system.resolve(NAME);
        boolean writable = Files.isWritable(Files.exists(ours) ? ours : system);
        // The JVM reports "?" as the home of a user without a passwd entry. Such a relative path could put the HTTP
        // token in a web root.
        Path userHome = home.isAbsolute() ? home : Path.of(environment.getOrDefault("HOME", ""));
        return (writable || !userHome.isAbsolute())
                ? ours
                : userHome.resolve(".local/state").resolve(NAME);
    }
}
