package io.github.indexercoordinator.bench;

import static io.github.indexercoordinator.testing.Eventually.eventually;

import io.github.indexercoordinator.testing.Ports;
import io.github.indexercoordinator.testing.Site;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures the sizes of the packages that {@code scripts/package} built, and the start time and idle memory of a node
 * from the tarball.
 */
final class PackagePart implements Bench.Part {
    private static final Path DIST = Path.of("target", "dist");
    private static final int STARTS = 5;

    @Override
    public void measure(Site site, Report report) throws Exception {
        if (!Files.isDirectory(DIST)) {
            report.row("Packages", "not measured: run scripts/package first");
            return;
        }
        report.row(
                "Size of the .deb and the tarball",
                "%d MB, %d MB".formatted(Files.size(find(".deb")) >> 20, Files.size(find(".tar.gz")) >> 20));
        run("tar", "-xzf", find(".tar.gz").toString(), "-C", site.folder().toString());
        Path home = site.folder().resolve("indexer-coordinator");
        String launcher = home.resolve("bin/indexer-coordinator").toString();
        run(launcher, "--build-class-archive");
        int port = Ports.free();
        Files.writeString(home.resolve("conf/coordinator.yaml"), settings(site, port));

        long[] millis = new long[STARTS];
        for (int i = 0; i < STARTS; i++) {
            long start = System.nanoTime();
            Process node = silent(launcher, "run");
            try {
                eventually("the packaged node is ready", () -> isReady(port));
                millis[i] = (System.nanoTime() - start) / 1_000_000;
                if (i == STARTS - 1) {
                    measureMemory(node, report);
                }
            } finally {
                node.destroy();
                node.waitFor();
            }
        }
        Arrays.sort(millis);
        report.row("Packaged node with 15 jobs, start until ready", millis[STARTS / 2] + " ms, median of " + STARTS);
    }

    private static void measureMemory(Process node, Report report) throws Exception {
        IdlePart.idle(node, 90);
        String status = Files.readString(Path.of("/proc/" + node.pid() + "/status"));
        long kilobytes = Long.parseLong(status.replaceFirst("(?s).*VmRSS:\\s*(\\d+).*", "$1"));
        report.row("Packaged node with 15 jobs, idle", "%d MB resident".formatted(kilobytes >> 10));
    }

    private static String settings(Site site, int port) {
        String jobs =
                IntStream.range(0, 15).mapToObj(i -> "packaged" + i + ": {}").collect(Collectors.joining(", "));
        return """
                namespace: "packaged:"
                redis: { waitAfterStart: false, uris: ["%s"] }
                http: { port: %d, token: not-a-secret }
                door: { socket: door }
                defaults: { command: ["true"], directory: / }
                indexers: { %s }
                """.formatted(site.redis().uri(), port, jobs);
    }

    private static boolean isReady(int port) {
        try {
            URI.create("http://127.0.0.1:" + port + "/health/ready")
                    .toURL()
                    .openStream()
                    .close();
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }

    private static Path find(String suffix) throws IOException {
        try (Stream<Path> files = Files.list(DIST)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static void run(String... command) throws Exception {
        if (silent(command).waitFor() != 0) {
            throw new IllegalStateException(List.of(command) + " failed");
        }
    }

    private static Process silent(String... command) throws IOException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }
}
