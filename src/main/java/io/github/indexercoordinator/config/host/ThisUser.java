package io.github.indexercoordinator.config.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;

/** The user that this process runs as. */
public final class ThisUser {
    private static final Path SELF = Path.of("/proc/self");

    /** What the JVM reports as the name and the home of a uid that has no passwd entry, as is common in containers. */
    public static final String UNKNOWN = "?";

    private ThisUser() {}

    /** The user's name, or the uid if it has none. */
    public static String nameOrUid() {
        String name = System.getProperty("user.name", UNKNOWN);
        if (!name.equals(UNKNOWN)) {
            return name;
        }
        try {
            return Files.getAttribute(SELF, "unix:uid").toString();
        } catch (IOException | UnsupportedOperationException unknown) {
            return name;
        }
    }

    /**
     * Whether this process runs as root. The uid is checked if it is available, because uid 0 can have a different
     * name.
     */
    public static boolean isRoot() {
        try {
            return Files.exists(SELF)
                    ? Files.getAttribute(SELF, "unix:uid").equals(0)
                    : System.getProperty("user.name").equals("root");
        } catch (IOException | UnsupportedOperationException unknown) {
            return System.getProperty("user.name").equals("root");
        }
    }

    /**
     * Whether this user owns the file, without following a symbolic link. Always true on a system without
     * {@code /proc}.
     */
    public static boolean owns(Path file) throws IOException {
        Object owner = Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS);
        return !Files.exists(SELF) || owner.equals(Files.getAttribute(SELF, "unix:uid"));
    }

    /** The warning that a node logs at startup if it runs as root. */
    public static Optional<String> rootWarning() {
        return isRoot()
                ? Optional.of(
                        "this node and its jobs run as root; run it as the user that owns the application's files")
                : Optional.empty();
    }
}
