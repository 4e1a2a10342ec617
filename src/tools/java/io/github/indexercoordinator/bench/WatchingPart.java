package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.NodeProcess;
import io.github.indexercoordinator.testing.Site;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures how much more CPU time a node with one waiting command uses than an idle node, on a host with many
 * processes.
 */
final class WatchingPart implements Bench.Part {
    private static final int PROCESSES = 1500;
    /**
     * A multiple of the heartbeat interval, so that each round has the same number of full searches of {@code /proc}.
     */
    private static final int ROUND_SECONDS = 30;
    /** A script that starts the idle processes. Each exits at the end of its input, so none outlives this JVM. */
    private static final String CROWD =
            "exec 3<&0; for i in $(seq %d); do cat <&3 >/dev/null & done; echo; wait".formatted(PROCESSES);

    @Override
    public void measure(Site site, Report report) throws Exception {
        Process crowd = new ProcessBuilder("sh", "-c", CROWD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            if (crowd.getInputStream().read() < 0) {
                throw new IOException("cannot start " + PROCESSES + " processes; check ulimit -u");
            }
            String what = "Watching one job among %d processes, above idle".formatted(PROCESSES);
            CpuComparison.measure(report, what, ROUND_SECONDS, (name, jar) -> startPair(site, name, jar));
        } finally {
            crowd.getOutputStream().close();
            crowd.waitFor();
        }
    }

    private static LongSupplier startPair(Site site, String name, Path jar) throws Exception {
        NodeProcess idle = startNode(site, "idle_" + name, jar);
        NodeProcess busy = startNode(site, "busy_" + name, jar);
        trigger(busy);
        Path pidFile = site.folder().resolve(busy.name() + ".pid");
        Eventually.eventually("the job has started", () -> Files.exists(pidFile) && Files.size(pidFile) > 0);
        ProcessHandle command = ProcessHandle.of(
                        Long.parseLong(Files.readString(pidFile).strip()))
                .orElseThrow();
        return () -> {
            if (!command.isAlive()) {
                throw new IllegalStateException("the job of " + busy.name() + " has exited");
            }
            return CpuComparison.cpuMillis(busy) - CpuComparison.cpuMillis(idle);
        };
    }

    /** The node's database and its only job have the node's name. */
    private static NodeProcess startNode(Site site, String name, Path jar) throws Exception {
        String uri = MariadbProcess.shared().uri(name);
        Vertx vertx = Vertx.vertx();
        try {
            new MysqlProbe(vertx, uri).close(); // Creates the database.
        } finally {
            vertx.close().await(10, TimeUnit.SECONDS);
        }
        String settings = """
                redis: { topology: none }
                mysql: { uri: "%s" }
                defaults: { onInterrupt: repeat }
                jobs: { %s: { command: [sh, -c, "echo $$ >%s.pid; exec sleep 600"], directory: "%s" } }
                """.formatted(uri, name, name, site.folder());
        NodeProcess node = site.startNode(name, settings, jar);
        node.awaitReady();
        return node;
    }

    private static void trigger(NodeProcess node) throws IOException {
        URI uri = URI.create("http://127.0.0.1:%d/api/triggers/%s".formatted(node.port(), node.name()));
        HttpURLConnection request = (HttpURLConnection) uri.toURL().openConnection();
        request.setRequestMethod("POST");
        request.setRequestProperty("Authorization", "Bearer " + NodeProcess.TOKEN);
        request.getInputStream().close();
    }
}
