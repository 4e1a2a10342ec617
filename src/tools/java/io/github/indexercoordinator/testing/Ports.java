package io.github.indexercoordinator.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/**
 * Assigns loopback ports to test servers. Each JVM has its own range, so a parallel test cannot take the port of a
 * server that is starting or was stopped on purpose.
 */
public final class Ports {
    // Redis Cluster also uses each port plus 10,000. Both stay below the kernel's ephemeral ports.
    private static final int FIRST = 12_000;
    private static final int END = 22_000;
    private static final int RANGE = 500;

    /** Listening on a range's first port reserves the range until this JVM exits. */
    private static final ServerSocket RESERVATION = reserveRange();

    private static int offset;

    private Ports() {}

    /** A port that is not in use. Ports are assigned in rotation. */
    public static synchronized int free() {
        for (int tried = 1; tried < RANGE; tried++) {
            offset = offset % (RANGE - 1) + 1;
            try (ServerSocket probe = listen(RESERVATION.getLocalPort() + offset)) {
                return probe.getLocalPort();
            } catch (IOException inUse) {
                // Try the next port.
            }
        }
        throw new IllegalStateException("all " + RANGE + " ports from " + RESERVATION.getLocalPort() + " are in use");
    }

    public static boolean isListening(int port) {
        try (Socket probe = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return probe.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }

    private static ServerSocket reserveRange() {
        for (int port = FIRST; port < END; port += RANGE) {
            try {
                return listen(port);
            } catch (IOException reserved) {
                // Try the next range.
            }
        }
        throw new IllegalStateException("no port range is free; run fewer test JVMs at once");
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }
}
