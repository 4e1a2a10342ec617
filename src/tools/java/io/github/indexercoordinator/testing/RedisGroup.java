package io.github.indexercoordinator.testing;

import static io.github.indexercoordinator.testing.Eventually.eventually;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A Redis primary, its replica, and three sentinels that monitor them. Each of the two servers is reached through its
 * own {@link FaultProxy}.
 */
public final class RedisGroup implements AutoCloseable {
    /** The name under which the sentinels monitor the primary. */
    public static final String NAME = "shop";

    private static final int SENTINELS = 3;

    private final List<FaultProxy> proxies = new ArrayList<>();
    private final List<RedisProcess> servers = new ArrayList<>();
    private final List<Sentinel> sentinels = new ArrayList<>();
    private final List<Sentinel> cutOffSentinels = new ArrayList<>();
    private final Path folder = Files.createTempDirectory("sentinels");

    /** Creates the group without starting it. */
    public RedisGroup() throws IOException {
        for (int i = 0; i < 2; i++) {
            FaultProxy line = new FaultProxy("127.0.0.1", 0);
            RedisProcess server = new RedisProcess("--replica-announce-port", "" + line.port());
            line.redirectTo(server.port());
            proxies.add(line);
            servers.add(server);
        }
    }

    private static final class Sentinel extends ServerProcess {
        private final int port = Ports.free();

        void start(Path folder, int primary, String... more) throws Exception {
            Path file = Files.writeString(
                    folder.resolve(port + ".conf"),
                    """
                    port %d
                    bind 127.0.0.1
                    sentinel monitor %s 127.0.0.1 %d 2
                    sentinel down-after-milliseconds %s 1000
                    sentinel failover-timeout %s 6000
                    """.formatted(port, NAME, primary, NAME, NAME) + String.join("\n", more));
            setProcess(new ProcessBuilder(RedisProcess.EXECUTABLE.toString(), file.toString(), "--sentinel")
                    .directory(folder.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(new File(folder.toFile(), port + ".log"))
                    .start());
        }

        String uri() {
            return "redis://127.0.0.1:" + port;
        }

        /** Whether this sentinel knows the other sentinels and the replica, so that it could lead a failover. */
        boolean ready() {
            String state = state();
            return state.contains("num-other-sentinels, " + (SENTINELS - 1)) && state.contains("num-slaves, 1");
        }

        String state() {
            try (RespConnection sentinel = new RespConnection(port)) {
                return String.valueOf(sentinel.command("SENTINEL", "MASTER", NAME));
            } catch (IOException notYet) {
                return "";
            }
        }

        @Override
        public void close() {
            kill();
        }
    }

    /** Starts the servers and the sentinels, and returns once the sentinels know each other and the replica. */
    public void start() throws Exception {
        for (RedisProcess server : servers) {
            server.start();
        }
        servers.get(1).follow(proxies.get(0).port());
        for (int i = 0; i < SENTINELS; i++) {
            Sentinel sentinel = new Sentinel();
            sentinels.add(sentinel);
            sentinel.start(folder, proxies.get(0).port());
        }
        eventually("the sentinels know all", () -> sentinels.stream().allMatch(Sentinel::ready));
    }

    /** The sentinels' addresses, as a list in YAML. */
    public String uris() {
        return sentinels.stream()
                .map(sentinel -> "\"" + sentinel.uri() + "\"")
                .collect(Collectors.joining(", ", "[", "]"));
    }

    public List<Integer> sentinelPorts() {
        return sentinels.stream().map(sentinel -> sentinel.port).toList();
    }

    /**
     * Starts an additional sentinel that stays on the initial primary's side of a partition, and returns its port. It
     * may neither reconfigure a server nor exchange messages with the other sentinels, so it misses every failover.
     */
    public int startCutOffSentinel() throws Exception {
        for (RedisProcess server : servers) {
            server.command("ACL", "SETUSER", "alone", "on", ">pw", "resetchannels", "+ping", "+info", "+client");
        }
        Sentinel sentinel = new Sentinel();
        cutOffSentinels.add(sentinel);
        sentinel.start(
                folder,
                proxies.get(0).port(),
                "sentinel auth-user " + NAME + " alone",
                "sentinel auth-pass " + NAME + " pw");
        eventually("it knows the replica", () -> sentinel.state().contains("num-slaves, 1"));
        return sentinel.port;
    }

    /** The address of the first sentinel. */
    public String firstSentinel() {
        return sentinels.get(0).uri();
    }

    /** Makes the sentinels require a login, and creates the documented user and an administrator on each. */
    public void protectSentinels() throws Exception {
        for (Sentinel sentinel : sentinels) {
            try (RespConnection admin = new RespConnection(sentinel.port)) {
                admin.command("ACL", "SETUSER", "admin", "on", ">pw", "+@all", "allchannels");
                admin.command(DocumentedRedisAcl.ofSentinels());
                admin.command("ACL", "SETUSER", "default", "off");
            }
        }
    }

    /** The ACL log of each sentinel, which lists the requests refused since {@link #protectSentinels}. */
    public List<String> refusals() throws Exception {
        List<String> refusals = new ArrayList<>();
        for (Sentinel sentinel : sentinels) {
            try (RespConnection admin = new RespConnection(sentinel.port)) {
                admin.command("AUTH", "admin", "pw");
                refusals.add(String.valueOf(admin.command("ACL", "LOG")));
            }
        }
        return refusals;
    }

    /** The initial primary. */
    public RedisProcess first() {
        return servers.get(0);
    }

    /** The initial replica. */
    public RedisProcess second() {
        return servers.get(1);
    }

    /** Whether the initial replica is now a primary. */
    public boolean isReplicaPromoted() {
        return countLines(second(), "role:master", "INFO", "replication") > 0;
    }

    /** The number of connections that nodes have to one of the servers. */
    public static long nodeConnections(RedisProcess server) {
        return countLines(server, "name=indexer-coordinator", "CLIENT", "LIST");
    }

    private static long countLines(RedisProcess server, String text, String... command) {
        try {
            return server.command(command)
                    .lines()
                    .filter(line -> line.contains(text))
                    .count();
        } catch (IOException closedByPromotion) {
            return 0;
        }
    }

    /** The proxy in front of the initial primary. */
    public FaultProxy firstProxy() {
        return proxies.get(0);
    }

    /** Makes the sentinels promote the replica although the primary is healthy. */
    public void switchOver() throws Exception {
        try (RespConnection sentinel = new RespConnection(sentinels.get(0).port)) {
            sentinel.command("SENTINEL", "FAILOVER", NAME);
        }
    }

    @Override
    public void close() throws IOException {
        sentinels.forEach(Sentinel::close);
        cutOffSentinels.forEach(Sentinel::close);
        servers.forEach(RedisProcess::close);
        for (FaultProxy line : proxies) {
            line.close();
        }
        try (var files = Files.list(folder)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(folder);
    }
}
