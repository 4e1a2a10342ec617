package io.github.indexercoordinator.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.indexercoordinator.EmbeddedNode;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * One of the two JVMs of a {@link Contender}. It responds to each command on its standard input with a line of
 * counters.
 */
public final class PeerProcess {
    static final List<String> JOBS =
            IntStream.range(0, 100).mapToObj(job -> "job" + job).toList();
    static final String REPLY = "counters ";
    private static final int SPAWNING_THREADS = 8;

    private final AtomicLong triggered = new AtomicLong();
    private final AtomicLong ended = new AtomicLong();
    private final AtomicLong skipped = new AtomicLong();
    private volatile Consumer<String> scheduler = job -> {};
    // These times can be compared between JVMs, because all processes of a host share the monotonic clock.
    private volatile long triggeredAt;
    private volatile long startedAt;
    private volatile long endedAt;
    private volatile boolean looping;

    enum Kind {
        REDIS("Handler, Redis"),
        MYSQL("Handler, MySQL"),
        FETCH("db-scheduler, fetch"),
        LOCK_AND_FETCH("db-scheduler, lock-and-fetch"),
        QUARTZ("Quartz, clustered"),
        COMMAND("Command, Redis"),
        SPAWN("Bare spawn");

        final String label;

        Kind(String label) {
            this.label = label;
        }

        boolean spawns() {
            return this == COMMAND || this == SPAWN;
        }
    }

    private PeerProcess() {}

    /** Takes the kind, the number of this JVM (0 or 1), and the store's port. */
    public static void main(String[] args) throws Exception {
        PeerProcess peer = new PeerProcess();
        int number = Integer.parseInt(args[1]);
        peer.scheduler = peer.start(Kind.valueOf(args[0]), number, Integer.parseInt(args[2]));
        List<String> own = JOBS.subList(number * JOBS.size() / 2, (number + 1) * JOBS.size() / 2);
        new BufferedReader(new InputStreamReader(System.in, UTF_8))
                .lines()
                .forEach(command -> peer.handleCommand(command, own));
        Runtime.getRuntime().halt(0);
    }

    private void handleCommand(String command, List<String> own) {
        switch (command) {
            case "loop" -> {
                looping = true;
                own.forEach(this::trigger);
            }
            case "stop" -> looping = false;
            case "report" -> {}
            default -> trigger(command);
        }
        long ends = ended.get();
        long skips = skipped.get();
        System.out.println(
                REPLY + triggered + " " + ends + " " + skips + " " + triggeredAt + " " + startedAt + " " + endedAt);
    }

    private void trigger(String job) {
        triggered.incrementAndGet();
        triggeredAt = System.nanoTime();
        scheduler.accept(job);
    }

    /** The body of every job, which only records its start time. */
    void work() {
        startedAt = System.nanoTime();
    }

    /** Called when the end of a run is stored. */
    void ended(String job) {
        endedAt = System.nanoTime();
        if (looping) {
            trigger(job);
        }
        ended.incrementAndGet();
    }

    private Consumer<String> start(Kind kind, int number, int port) throws Exception {
        return switch (kind) {
            case REDIS, MYSQL, COMMAND -> startNode(kind, number, port);
            case FETCH, LOCK_AND_FETCH -> new JdbcPeers(this, number, port).dbScheduler(kind);
            case QUARTZ -> new JdbcPeers(this, number, port).quartz();
            case SPAWN -> {
                Executor threads = Executors.newFixedThreadPool(SPAWNING_THREADS);
                yield job -> threads.execute(() -> spawn(job));
            }
        };
    }

    private Consumer<String> startNode(Kind kind, int number, int port) throws Exception {
        Vertx vertx = Vertx.vertx();
        vertx.eventBus().<JsonObject>localConsumer("indexer.events", message -> {
            if ("succeeded".equals(message.body().getString("outcome"))) {
                ended(message.body().getString("indexer"));
            }
        });
        var builder = EmbeddedNode.builder(vertx).set("node", "node" + number).set("defaults.directory", "/");
        builder = kind == Kind.MYSQL
                ? builder.mysql(MariadbProcess.uri(port, "peers"))
                : builder.redis("redis://127.0.0.1:" + port).set("redis.waitAfterStart", false);
        for (String job : JOBS) {
            builder = kind.spawns()
                    ? builder.set("jobs." + job + ".command", List.of("true"))
                    : builder.job(job, context -> work());
        }
        EmbeddedNode node = builder.start().await(1, TimeUnit.MINUTES);
        return job ->
                node.trigger(job).onSuccess(decision -> decided(job, decision)).onFailure(Throwable::printStackTrace);
    }

    /** No run follows a skipped trigger, so the loop continues from here. */
    private void decided(String job, JsonObject decision) {
        if (decision.getString("event").equals("skipped")) {
            if (looping) {
                trigger(job);
            }
            skipped.incrementAndGet();
        }
    }

    private void spawn(String job) {
        try {
            new ProcessBuilder("sh", "-c", "true").start().waitFor();
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
        ended(job);
    }
}
