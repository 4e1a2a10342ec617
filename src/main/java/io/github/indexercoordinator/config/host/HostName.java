package io.github.indexercoordinator.config.host;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/** Finds this machine's host name, which is a node's default name. */
public final class HostName {
    private static final Path KERNEL = Path.of("/proc/sys/kernel/hostname");
    private static final int LONGEST = 63;

    private HostName() {}

    /**
     * Returns the host name, or the empty string if it is unknown. The kernel's value is preferred, because reading it
     * needs no DNS lookup and so cannot hang.
     */
    public static String current() {
        try {
            return Files.isReadable(KERNEL)
                    ? Files.readString(KERNEL).strip()
                    : InetAddress.getLocalHost().getHostName();
        } catch (IOException e) {
            return "";
        }
    }

    public static String asNode(String hostName) {
        String name = hostName.replaceAll("[^A-Za-z0-9._-]", "-");
        return name.isEmpty() ? "localhost" : name.substring(0, Math.min(LONGEST, name.length()));
    }
}
