package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;

/** An nginx process whose files are all in a test's directory. */
record Nginx(Process process) implements AutoCloseable {
    private static final Path EXECUTABLE = Path.of("/usr/sbin/nginx");

    static void assumeInstalled() {
        assumeTrue(Files.isExecutable(EXECUTABLE), "nginx is not installed");
    }

    /** Starts nginx with these directives in its {@code http} block, and returns once it listens. */
    static Nginx start(Path folder, String directives) throws Exception {
        Path file = Files.writeString(folder.resolve("nginx.conf"), """
                daemon off;
                master_process off;
                pid nginx.pid;
                events {}
                http {
                  access_log off;
                  client_body_temp_path temp;
                  proxy_temp_path temp;
                  fastcgi_temp_path temp;
                  uwsgi_temp_path temp;
                  scgi_temp_path temp;
                  %s
                }
                """.formatted(directives));
        Process process = new ProcessBuilder(
                        EXECUTABLE.toString(), "-e", "stderr", "-p", folder.toString(), "-c", file.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        eventually("nginx listens", () -> Files.exists(folder.resolve("nginx.pid")));
        return new Nginx(process);
    }

    @Override
    public void close() {
        process.destroy();
        process.onExit().join();
    }
}
