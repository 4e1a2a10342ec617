package io.github.indexercoordinator.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.config.host.ThisUser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * Debian's tinyproxy on loopback, which requires a login. {@link #HOST} resolves to loopback inside the proxy's
 * process, and does not resolve in any other process.
 */
public final class Tinyproxy implements AutoCloseable {
    public static final String HOST = "hooks.example.test";
    private static final Path PROGRAM = Path.of("/usr/bin/tinyproxy");

    private final int port = Ports.free();
    private final Process process;

    /** Starts the proxy. Skips the test if tinyproxy is not installed or the user is not root. */
    public Tinyproxy(Path folder) throws Exception {
        assumeTrue(Files.exists(PROGRAM), "tinyproxy is not installed");
        assumeTrue(ThisUser.isRoot(), "only root can give the proxy its own host names");
        Files.writeString(folder.resolve("hosts"), "127.0.0.1 " + HOST + "\n");
        Files.writeString(
                folder.resolve("tinyproxy.conf"), "Listen 127.0.0.1\nPort " + port + "\nBasicAuth node proxy-s3cret\n");
        process = new ProcessBuilder(
                        "unshare",
                        "--mount",
                        "sh",
                        "-c",
                        "mount --bind hosts /etc/hosts && exec " + PROGRAM + " -d -c tinyproxy.conf")
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("tinyproxy.log").toFile())
                .start();
        Eventually.eventually("tinyproxy listens", () -> Ports.isListening(port));
    }

    public String url() {
        return "http://node:proxy-s3cret@127.0.0.1:" + port;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().orTimeout(10, TimeUnit.SECONDS).join();
    }
}
