package io.github.indexercoordinator;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the node's state to systemd, if its unit asks for that. Java has no Unix datagram sockets, so the messages go
 * through {@code systemd-notify}. The methods block until systemd has received the message, and only log a failure.
 */
final class SystemdNotifier {
    private static final Logger LOG = LoggerFactory.getLogger(SystemdNotifier.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private SystemdNotifier() {}

    /** Lets {@code systemctl start} return. */
    static void ready() throws InterruptedException {
        send("READY=1");
    }

    /** Keeps systemd from killing the stopping node within this time, even if {@code TimeoutStopSec} is shorter. */
    static void extendStopTimeout(Duration time) throws InterruptedException {
        send("EXTEND_TIMEOUT_USEC=" + TimeUnit.MICROSECONDS.convert(time));
    }

    private static void send(String message) throws InterruptedException {
        if (System.getenv("NOTIFY_SOCKET") == null) {
            return;
        }
        try {
            Process process = new ProcessBuilder("systemd-notify", message)
                    .redirectErrorStream(true)
                    .start();
            if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new IOException("systemd-notify timed out");
            }
            if (process.exitValue() != 0) {
                throw new IOException(new String(process.getInputStream().readAllBytes(), UTF_8).strip());
            }
        } catch (IOException e) {
            LOG.error(
                    "cannot send {} to systemd, which may kill the node after a timeout: {}", message, e.getMessage());
        }
    }
}
