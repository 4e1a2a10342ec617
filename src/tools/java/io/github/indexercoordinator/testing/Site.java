package io.github.indexercoordinator.testing;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A temporary folder, a Redis server and nodes for one test or demo. {@link #close()} removes them all, and may be
 * called at any time.
 */
public final class Site implements AutoCloseable {
    private static final long STOP_TIMEOUT_SECONDS = 5;

    private final Path folder;
    private final RedisProcess redis = new RedisProcess();
    private final List<ServerProcess> others = new ArrayList<>();
    private final List<NodeProcess> nodes = new ArrayList<>();
    private List<String> heapOptions = List.of();
    private boolean hasStartedRedis;
    private boolean closed;

    /** Creates the folder, without starting any process. */
    public Site(String name) throws IOException {
        // Resolve symbolic links, because leftover processes are found by this path.
        folder = Files.createTempDirectory(name + "-").toRealPath();
    }

    /**
     * Creates a site that is closed when this JVM exits, unless the JVM is killed with SIGKILL.
     *
     * @param first runs just before the site is closed
     */
    public static Site untilExit(String name, Runnable first) throws IOException {
        Site site = new Site(name);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            first.run();
            site.close();
        }));
        return site;
    }

    public Path folder() {
        return folder;
    }

    public RedisProcess redis() {
        return redis;
    }

    /** Starts Redis, and waits until it accepts connections. Only a restart makes new locks wait. */
    public synchronized void startRedis() throws Exception {
        refuseIfClosed();
        redis.start();
        if (!hasStartedRedis) {
            hasStartedRedis = true;
            redis.backdate();
        }
    }

    /** Starts an additional, independent Redis server. */
    public synchronized RedisProcess anotherRedis() throws Exception {
        refuseIfClosed();
        RedisProcess another = new RedisProcess();
        others.add(another);
        return another.start();
    }

    /** Gives the nodes that start from now on the same heap as the launcher does. */
    public synchronized void useLauncherHeap() {
        heapOptions = List.of("-Xms16m", NodeProcess.LAUNCHER_MAX_HEAP);
    }

    /** Starts a node without waiting for it to become ready. */
    @CanIgnoreReturnValue
    public NodeProcess startNode(String name, String settings) throws IOException {
        return startNode(name, settings, ClassArchive.JAR);
    }

    /** Starts a node from the jar of any release, without waiting for it to become ready. */
    public NodeProcess startNode(String name, String settings, Path jar) throws IOException {
        start(name, settings, jar);
        return node(name);
    }

    /** Starts nodes with the same settings, and returns once all are ready. */
    public void startNodes(String settings, String... names) throws Exception {
        startNodes(name -> settings, names);
    }

    /** Starts nodes, each with the settings for its name, and returns once all are ready. */
    public void startNodes(UnaryOperator<String> settings, String... names) throws Exception {
        for (String name : names) {
            start(name, settings.apply(name), ClassArchive.JAR);
        }
        for (NodeProcess node : nodes()) {
            node.awaitReady();
        }
    }

    private synchronized void start(String name, String settings, Path jar) throws IOException {
        refuseIfClosed();
        List<String> options = new ArrayList<>(ClassArchive.options(jar));
        options.addAll(heapOptions);
        nodes.add(NodeProcess.start(List.of(), name, folder, settings, options, jar));
    }

    private void refuseIfClosed() {
        if (closed) {
            throw new IllegalStateException("everything is being ended");
        }
    }

    /** The nodes that have been started and not yet removed by {@link #end(NodeProcess)} or {@link #stopNodes()}. */
    public synchronized List<NodeProcess> nodes() {
        return List.copyOf(nodes);
    }

    /** The node of this name. */
    public NodeProcess node(String name) {
        return nodes().stream()
                .filter(node -> node.name().equals(name))
                .findAny()
                .orElseThrow();
    }

    /** Waits for a stopping node to exit, and removes it from the site. Kills the node after five seconds. */
    public synchronized void end(NodeProcess node) {
        end(node.process());
        nodes.remove(node);
    }

    /** Stops the nodes with SIGTERM, and kills any that do not exit in time. */
    public synchronized void stopNodes() {
        nodes.forEach(node -> node.process().destroy());
        nodes.forEach(node -> end(node.process()));
        nodes.clear();
    }

    private static void end(Process process) {
        try {
            if (!process.waitFor(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly().onExit().join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops the nodes gracefully, kills all other processes of the site, and deletes the folder. */
    @Override
    public synchronized void close() {
        closed = true;
        stopNodes();
        redis.close();
        others.forEach(ServerProcess::close);
        ProcessFinder.of(folder.toString()).forEach(ProcessHandle::destroyForcibly);
        deleteFolder();
    }

    private void deleteFolder() {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            System.err.println("could not delete " + folder + ": " + e.getMessage());
        }
    }
}
