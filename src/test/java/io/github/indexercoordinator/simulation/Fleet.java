package io.github.indexercoordinator.simulation;

import static io.github.indexercoordinator.simulation.World.MS;

import io.github.indexercoordinator.config.JobPolicy;
import io.github.indexercoordinator.config.NodeSelector;
import io.github.indexercoordinator.config.OnInterrupt;
import io.github.indexercoordinator.config.Secret;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The stores, settings and faults of a simulated fleet.
 *
 * @param name the stores followed by options, as in {@code redis+mysql!,queue}. A {@code !} makes MySQL required, and
 *     {@code redlock5} means five Redis servers with a majority quorum. Jobs have {@code whenBusy: skip} unless the
 *     name contains {@code queue}.
 * @param redis the number of Redis servers
 * @param faults the maximum number of random faults in one schedule
 */
record Fleet(String name, int redis, boolean mysql, boolean required, boolean queue, int nodes, int faults) {
    static final long TTL = 6000 * MS;
    static final long HEARTBEAT = 1500 * MS;
    static final long TIMEOUT = 400 * MS;
    static final long RECOVERY = HEARTBEAT + TIMEOUT;
    static final long SPAN = 60_000 * MS;

    private static final int STORM = 20;
    private static final int FLUSHES = 3;

    /** The fleets with random schedules. Those named {@code calm} have no faults. */
    static final List<Fleet> ALL = List.of(
            of("redis"),
            of("redis,queue"),
            of("redis,exec,resume"),
            of("redis,nowait"),
            of("redis,queue,exec,nowait"),
            of("mysql"),
            of("mysql,queue"),
            of("mysql,jump"),
            of("mysql,queue,jump"),
            of("redis+mysql"),
            of("redis+mysql,queue"),
            of("redis+mysql!"),
            of("redis+mysql!,queue"),
            of("redis+mysql,queue,calm"),
            of("redis+mysql,exec"),
            of("redis+mysql,queue,exec,resume"),
            of("redis+mysql,queue,once"),
            of("redis+mysql,queue,drain"),
            of("redis+mysql,queue,exec,split"),
            of("redis+mysql,queue,flap"),
            of("redis+mysql!,queue,exec,resume"),
            of("redis+mysql,queue,jump"),
            of("redis,once"),
            of("mysql,queue,once"),
            of("redis+mysql!,queue,exec,once"),
            of("redlock3,queue,once"),
            of("mysql,follow"),
            of("redis+mysql!,queue,follow"),
            of("redis,queue,calm,instant"),
            of("mysql,calm,instant"),
            of("redis+mysql,queue,calm,instant"),
            of("redis+mysql!,queue,drain"),
            of("redis+mysql!,queue,drain,statements"),
            of("redis+mysql!,queue,drain,statements,proxy"),
            of("mysql,queue,drain,statements,exit"),
            of("redis+mysql!,queue,drain,statements,exit"),
            of("redlock3,queue,drain,statements,exit"),
            of("mysql,queue,stall"),
            of("redis,queue,flush"),
            of("redis+mysql!,queue,split"),
            of("redis+mysql,queue,shop"),
            of("redis+mysql,queue,split,shop"),
            of("redlock3,queue,split"),
            of("redlock3"),
            of("redlock3,queue"),
            of("redlock5,queue,exec,resume"),
            of("redlock3,queue,jump"));

    /** The fleets with one scripted fault for each seed. */
    static final List<Fleet> SCRIPTED = Stream.of(
                    withEach(",takeover", "redis", "mysql", "redis+mysql", "redis+mysql!", "redlock3"),
                    withEach(",queue,maintenance", "redis", "mysql", "redis+mysql", "redis+mysql!", "redlock3"),
                    withEach(",queue,once,unreachable", "redis", "mysql", "redis+mysql!", "redlock3"),
                    withEach(",queue,fallback", "redis+mysql", "redis+mysql,shop"))
            .flatMap(List::stream)
            .toList();

    private static List<Fleet> withEach(String options, String... stores) {
        return Stream.of(stores).map(name -> of(name + options)).toList();
    }

    /** Whether this is a list of stores, followed by options that some fleet of the build has. */
    static boolean isName(String name) {
        List<String> words = List.of(name.split(",", -1));
        List<String> options = Stream.concat(ALL.stream(), SCRIPTED.stream())
                .flatMap(fleet -> Stream.of(fleet.name.split(",", -1)).skip(1))
                .toList();
        return words.get(0).matches("redis|mysql|redis\\+mysql!?|redlock[35]")
                && options.containsAll(words.subList(1, words.size()));
    }

    static Fleet of(String name) {
        return new Fleet(
                name,
                name.startsWith("redlock") ? name.charAt("redlock".length()) - '0' : name.contains("redis") ? 1 : 0,
                name.contains("mysql"),
                name.contains("!"),
                name.contains("queue"),
                3,
                mostFaults(name));
    }

    private static int mostFaults(String name) {
        if (name.contains("calm")) {
            return 0;
        }
        return name.contains("flush") ? FLUSHES : STORM;
    }

    List<String> nodeNames() {
        return IntStream.range(0, nodes).mapToObj(id -> "n" + id).toList();
    }

    List<String> storeNames() {
        Stream<String> redisNames = IntStream.rangeClosed(1, redis).mapToObj(number -> "redis" + number);
        return Stream.concat(redisNames, mysql ? Stream.of("mysql") : Stream.empty())
                .toList();
    }

    /** Whether each seed has one scripted fault instead of random steps. */
    boolean isScripted() {
        return timesTakeovers() || timesMaintenance() || hasUnreachableRun() || timesFallbacks();
    }

    /** Whether jobs have {@code onInterrupt: fail}, except on node 0, which has an older configuration. */
    boolean atMostOnce() {
        return name.contains("once");
    }

    boolean isAtMostOnce(int node) {
        return atMostOnce() && node > 0;
    }

    /** Whether MySQL grants the locks, and either store keeps them. */
    boolean mysqlGrants() {
        return redis == 1 && mysql && !required;
    }

    int quorum() {
        return redlock() ? redis / 2 + 1 : 1;
    }

    /** Whether runs need a lease in an otherwise optional MySQL, as those of Magento's own jobs do. */
    boolean needsMysqlLease() {
        return name.contains("shop");
    }

    /** Whether job {@code a} often fails and is retried, and job {@code b}, limited to two nodes, runs after it. */
    boolean followsUp() {
        return name.contains("follow");
    }

    JobPolicy policy(String job, int node) {
        boolean dependent = followsUp() && job.equals("b");
        return new JobPolicy(
                JobPolicy.DEFAULT.waitForChildren(),
                isAtMostOnce(node) ? OnInterrupt.FAIL : OnInterrupt.REPEAT,
                atMostOnce() || followsUp() ? List.of(Duration.ofSeconds(1), Duration.ofSeconds(3)) : List.of(),
                Duration.ZERO,
                dependent ? List.of("a") : List.of(),
                dependent ? new NodeSelector(List.of("n0", "n1")) : NodeSelector.ALL,
                Optional.empty(),
                Secret.NONE,
                Optional.empty(),
                List.of(),
                List.of(0),
                /* enabled= */ true,
                "",
                List.of(),
                /* earlyTakeover= */ false,
                Optional.empty(),
                /* warnOnOutput= */ false,
                Optional.empty(),
                List.of());
    }

    /**
     * Whether runs last at most 2 ms and triggers come in bursts, so that the nodes' clocks, which advance in steps of
     * 10 ms, often cannot order them.
     */
    boolean instant() {
        return name.contains("instant");
    }

    /** Whether every fault freezes a node while it waits for the reply to a lock write. */
    boolean stalls() {
        return name.contains("stall");
    }

    /** Whether every fault erases a running Redis, or resets it to a snapshot. */
    boolean flushes() {
        return name.contains("flush");
    }

    /** Whether every fault splits the network, so that each node reaches one store only. */
    boolean splits() {
        return name.contains("split");
    }

    /** Whether {@code redis.waitAfterStart} is off. */
    boolean ignoresEarlierRestarts() {
        return name.contains("nowait");
    }

    /** Whether nodes drain and restart instead of crashing. */
    boolean drains() {
        return name.contains("drain");
    }

    /** Whether {@link Takeovers} replaces the random faults. */
    boolean timesTakeovers() {
        return name.contains("takeover");
    }

    /** Whether a restarted node frees the locks of its previous process. The other fleets test the ordinary expiry. */
    boolean expiresEarly() {
        return queue || timesTakeovers();
    }

    /** Whether {@link UnreachableResults} replaces the random faults. */
    boolean hasUnreachableRun() {
        return name.contains("unreachable");
    }

    /** Whether {@link Fallbacks} replaces the random faults. */
    boolean timesFallbacks() {
        return name.contains("fallback");
    }

    /** Whether one run lasts throughout, while its node loses and regains each store in quick succession. */
    boolean flaps() {
        return name.contains("flap");
    }

    /** Whether {@link Maintenance} replaces the random faults. */
    boolean timesMaintenance() {
        return name.contains("maintenance");
    }

    /** Whether a stopped command leaves a statement that cannot be killed. */
    boolean leavesStatements() {
        return name.contains("statements") || timesMaintenance();
    }

    /** Whether a proxy hides the sessions of commands, so that a stopped run leaves its locks to expire. */
    boolean hasProxy() {
        return name.contains("proxy");
    }

    /** Whether a stopping node exits before the statements of its runs have ended. */
    boolean limitsStop() {
        return name.contains("exit");
    }

    /** Whether a lock needs a majority of several Redis servers. */
    boolean redlock() {
        return redis > 1;
    }

    /** Whether operators pause jobs, revoke locks and take locks from shell scripts. */
    boolean operated() {
        return faults > 0;
    }

    /** Whether programs take locks with {@code exec}. */
    boolean execs() {
        return name.contains("exec");
    }

    /** Whether an exec survives the death of its node, which resumes the lease after a restart. */
    boolean resumes() {
        return name.contains("resume");
    }

    /** Whether the stores' clocks jump forward or back by many seconds. */
    boolean jumps() {
        return name.contains("jump");
    }
}
