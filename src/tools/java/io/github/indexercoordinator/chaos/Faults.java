package io.github.indexercoordinator.chaos;

import io.github.indexercoordinator.chaos.ChaosOptions.Stores;
import io.github.indexercoordinator.chaos.FaultLog.Fault;
import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.RespConnection;
import io.github.indexercoordinator.testing.Signal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/**
 * Injects random faults, and repairs each one after a while. A node, store or connection has at most one fault at a
 * time.
 */
final class Faults {
    private static final int MILLIS_BETWEEN = 1_500;
    private static final int LONGEST_MILLIS = 8_000;

    private static final int LASTING_MILLIS = 15_000;
    /** The extra weight of the faults that make two optional stores disagree. */
    private static final int FALLBACK_WEIGHT = 6;

    private static final long MICROS_BETWEEN_RESTARTS = 20_000_000;

    /** Every run lasts longer than this. */
    private static final long NEW_RUN_MICROS = 300_000;

    private final Rig rig;
    private final Random random;
    private final List<Kind> kinds;
    private final List<Healing> healings = new ArrayList<>();
    private final Set<String> broken = new HashSet<>();
    private final Map<String, Integer> counts = new TreeMap<>();
    private final List<Fault> repaired = new ArrayList<>();
    private long next = System.nanoTime();
    private long nextRestart;

    Faults(Rig rig, Random random) {
        this.rig = rig;
        this.random = random;
        kinds = new ArrayList<>(List.of(
                new Kind("node killed", this::node, this::killNode),
                new Kind("node frozen", this::node, this::freezeNode),
                new Kind("node frozen", this::node, this::freezeNode),
                new Kind("node stopped", this::node, this::stopNode),
                new Kind("node reloaded", this::node, this::reloadNode, Effect.NONE),
                new Kind("node reloaded", this::node, this::reloadNode, Effect.NONE)));
        if (!rig.redis().isEmpty()) {
            kinds.addAll(ofRedis());
        }
        if (!rig.redis().isEmpty() && rig.stores() != Stores.CLUSTER) {
            kinds.add(new Kind("Redis restarted with its data", this::redis, this::restartRedis));
        }
        if (rig.stores().optionalMysql()) {
            List<Kind> disagreements = ofFallback(rig.mariadb().orElseThrow());
            Collections.nCopies(FALLBACK_WEIGHT, disagreements).forEach(kinds::addAll);
        }
        rig.mariadb().ifPresent(mariadb -> kinds.addAll(ofMysql(mariadb)));
        if (!rig.proxies().isEmpty()) {
            kinds.addAll(ofConnections());
        }
    }

    private List<Kind> ofRedis() {
        return List.of(
                new Kind("Redis killed", this::redis, this::killRedis, Effect.DATA_LOSS),
                new Kind("Redis frozen", this::redis, this::freezeRedis),
                // Always flush the same server, because data that a majority has lost cannot be recovered.
                new Kind(
                        "Redis emptied",
                        () -> "redis-0",
                        target -> once(() -> sendRedisCommand(target, "FLUSHALL")),
                        Effect.DATA_LOSS),
                new Kind(
                        "Redis connections killed",
                        this::redis,
                        target -> once(() -> sendRedisCommand(target, "CLIENT", "KILL", "TYPE", "normal"))));
    }

    private List<Kind> ofMysql(MariadbProcess mariadb) {
        return List.of(
                new Kind("MySQL killed", () -> "mysql", target -> restart(mariadb)),
                new Kind("MySQL frozen", () -> "mysql", target -> {
                    mariadb.freeze();
                    return mariadb::thaw;
                }),
                new Kind("MySQL locked for a backup", () -> "mysql", target -> lockForBackup()),
                new Kind("MySQL sessions killed", () -> "mysql", target -> once(this::killSessions)));
    }

    /** The faults after which two optional stores disagree. */
    private List<Kind> ofFallback(MariadbProcess mariadb) {
        String node = rig.names().get(rig.names().size() - 1);
        return List.of(
                new Kind(
                        "wrong MySQL password",
                        () -> node + "-mysql",
                        target -> useWrongPassword(node),
                        Effect.LASTING_OUTAGE),
                new Kind("Redis restarted with its data", this::redis, this::restartRedis),
                new Kind("MySQL killed", () -> "mysql", target -> restart(mariadb)),
                new Kind("MySQL locked for a backup", () -> "mysql", target -> lockForBackup()));
    }

    private List<Kind> ofConnections() {
        return List.of(
                new Kind(
                        "connection reset",
                        this::randomConnection,
                        target -> once(() -> proxy(target).reset())),
                new Kind("requests lost", this::randomConnection, target -> lose(target, FaultProxy::dropRequests)),
                new Kind("replies lost", this::randomConnection, target -> lose(target, FaultProxy::dropReplies)),
                new Kind("replies lost", this::randomConnection, target -> lose(target, FaultProxy::dropReplies)),
                new Kind("requests delayed", this::randomConnection, target -> lose(target, FaultProxy::holdRequests)));
    }

    /**
     * A kind of fault. {@code target} picks what to break, and {@code injection} breaks it and returns the repair step.
     */
    private record Kind(String name, Callable<String> target, Injection injection, Effect effect) {
        Kind(String name, Callable<String> target, Injection injection) {
            this(name, target, injection, Effect.OUTAGE);
        }
    }

    private enum Effect {
        /** The fault must not cause the loss of a lease. */
        NONE,
        OUTAGE,
        LASTING_OUTAGE,
        DATA_LOSS
    }

    private interface Injection {
        Step on(String target) throws Exception;
    }

    private interface Step {
        void run() throws Exception;
    }

    private record Healing(long due, String target, Step step, Effect effect, long since) {}

    void injectAndRepairIfDue() throws Exception {
        heal(System.nanoTime());
        if (now() >= nextRestart) {
            restartBusyNode();
        }
        // No other fault is injected before the first restart, so that even a short test includes a restart.
        if (counts.isEmpty() || System.nanoTime() < next) {
            return;
        }
        next = System.nanoTime() + random.nextInt(2 * MILLIS_BETWEEN) * 1_000_000L;
        Kind kind = kinds.get(random.nextInt(kinds.size()));
        String target = kind.target().call();
        int shortest = kind.effect() == Effect.LASTING_OUTAGE ? LASTING_MILLIS : 300;
        long length = (shortest + random.nextInt(LONGEST_MILLIS)) * 1_000_000L;
        if (broken.add(target)) {
            inject(kind, target, length);
        }
    }

    /** Kills a node that has just started a run, if there is one, and restarts it before its locks expire. */
    private void restartBusyNode() throws IOException {
        for (RecordedRun run : rig.runs()) {
            if (now() - run.start() < NEW_RUN_MICROS && broken.add(run.node())) {
                Kind restart = new Kind(
                        "node killed during a run and restarted at once", run::node, name -> once(killNode(name)));
                inject(restart, run.node(), rig.stores().ttl().toNanos());
                nextRestart = now() + MICROS_BETWEEN_RESTARTS;
                return;
            }
        }
    }

    private static long now() {
        return System.currentTimeMillis() * 1000;
    }

    private void inject(Kind kind, String target, long length) {
        long since = now();
        try {
            Step repair = kind.injection().on(target);
            counts.merge(kind.name(), 1, Integer::sum);
            healings.add(new Healing(System.nanoTime() + length, target, repair, kind.effect(), since));
            Chaos.log(kind.name() + ": " + target + ", for " + length / 1_000_000 + " ms");
        } catch (Exception | AssertionError notNow) {
            // Another fault can prevent this one, for example if the target is already down.
            broken.remove(target);
        }
    }

    private void heal(long now) throws Exception {
        healings.sort(Comparator.comparingLong(Healing::due));
        while (!healings.isEmpty() && healings.get(0).due() <= now) {
            Healing healing = healings.remove(0);
            healing.step().run();
            broken.remove(healing.target());
            if (healing.effect() != Effect.NONE) {
                repaired.add(new Fault(healing.target(), healing.effect() == Effect.DATA_LOSS, healing.since(), now()));
            }
        }
    }

    void healAll() throws Exception {
        heal(Long.MAX_VALUE);
    }

    /** The faults that have been repaired. */
    FaultLog log() {
        return new FaultLog(rig.stores(), List.copyOf(repaired));
    }

    String summary() {
        return counts.toString();
    }

    private String node() {
        return rig.names().get(random.nextInt(rig.names().size()));
    }

    private String redis() {
        return "redis-" + random.nextInt(rig.redis().size());
    }

    private RedisProcess redis(String target) {
        return rig.redis().get(Integer.parseInt(target.substring("redis-".length())));
    }

    private String randomConnection() {
        return List.copyOf(rig.proxies().keySet())
                .get(random.nextInt(rig.proxies().size()));
    }

    private FaultProxy proxy(String connection) {
        return Objects.requireNonNull(rig.proxies().get(connection));
    }

    private static Step once(Step step) throws Exception {
        step.run();
        return () -> {};
    }

    private Step lose(String target, Consumer<FaultProxy> how) {
        how.accept(proxy(target));
        return () -> {
            // Held requests arrive late. Dropped data stays lost, which breaks the connection.
            proxy(target).deliver();
        };
    }

    private Step killNode(String name) {
        rig.node(name).process().destroyForcibly().onExit().join();
        return () -> rig.startNode(name);
    }

    private Step stopNode(String name) {
        rig.node(name).process().destroy();
        return () -> {
            if (rig.node(name).awaitExit() != 0) {
                Chaos.log(name + " did not stop with exit code 0");
            }
            rig.startNode(name);
        };
    }

    private Step reloadNode(String name) throws Exception {
        return once(() -> rig.reload(name));
    }

    private Step freezeNode(String name) throws Exception {
        signal("STOP", name);
        return () -> signal("CONT", name);
    }

    private void signal(String signal, String name) {
        Signal.send(signal, rig.node(name).process().pid());
    }

    private Step killRedis(String target) {
        redis(target).kill();
        return () -> {
            rig.deleteSnapshot(redis(target));
            redis(target).start();
        };
    }

    /** Restarts Redis with its data, which restores the locks of runs that finished during the downtime. */
    private Step restartRedis(String target) throws Exception {
        redis(target).saveAndStop();
        return () -> redis(target).start();
    }

    private static Step restart(MariadbProcess mariadb) {
        mariadb.kill();
        return mariadb::start;
    }

    private Step useWrongPassword(String node) throws Exception {
        rig.setPassword(node, "wrong-password");
        proxy(node + "-mysql").reset();
        return () -> rig.setPassword(node, Rig.PASSWORD);
    }

    private Step freezeRedis(String target) {
        redis(target).freeze();
        return () -> redis(target).thaw();
    }

    private void sendRedisCommand(String target, String... command) throws Exception {
        try (RespConnection connection = new RespConnection(redis(target).port())) {
            connection.command(command);
        }
    }

    /** Takes MySQL's global read lock, which lasts until its session is closed. */
    private Step lockForBackup() throws Exception {
        MysqlProbe backup = rig.probe();
        try {
            backup.query("FLUSH TABLES WITH READ LOCK");
        } catch (Exception notLocked) {
            backup.close();
            throw notLocked;
        }
        return backup::close;
    }

    private void killSessions() throws Exception {
        try (MysqlProbe probe = rig.probe()) {
            probe.killOthers();
        }
    }
}
