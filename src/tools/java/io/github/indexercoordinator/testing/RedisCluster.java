package io.github.indexercoordinator.testing;

import static io.github.indexercoordinator.testing.Eventually.eventually;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A Redis Cluster of three primaries with a replica each. */
public final class RedisCluster implements AutoCloseable {
    private static final int SLOTS = 16_384;
    private static final int PRIMARIES = 3;

    private final Path folder = Files.createTempDirectory("cluster");
    private final List<RedisProcess> servers = new ArrayList<>();

    /** Creates a cluster that fails over after one second, without starting it. */
    public RedisCluster() throws IOException {
        this(Duration.ofSeconds(1));
    }

    /**
     * Creates a cluster without starting it.
     *
     * @param nodeTimeout the time after which an unreachable primary is replaced by its replica
     */
    public RedisCluster(Duration nodeTimeout) throws IOException {
        for (int i = 0; i < 2 * PRIMARIES; i++) {
            servers.add(new RedisProcess(
                    "--cluster-enabled",
                    "yes",
                    "--cluster-node-timeout",
                    "" + nodeTimeout.toMillis(),
                    "--cluster-config-file",
                    folder.resolve("nodes-" + i).toString()));
        }
    }

    /** Starts the servers and forms the cluster. Returns once every server knows the whole cluster. */
    public void start() throws Exception {
        for (RedisProcess server : servers) {
            server.start();
            // Assign distinct epochs, as redis-cli does. Gossip would resolve equal epochs only one pair at a time.
            server.command("CLUSTER", "SET-CONFIG-EPOCH", "" + (servers.indexOf(server) + 1));
        }
        for (int i = 0; i < PRIMARIES; i++) {
            List<String> slots = new ArrayList<>(List.of("CLUSTER", "ADDSLOTS"));
            for (int slot = i * SLOTS / PRIMARIES; slot < (i + 1) * SLOTS / PRIMARIES; slot++) {
                slots.add("" + slot);
            }
            servers.get(i).command(slots.toArray(String[]::new));
        }
        for (RedisProcess server : servers.subList(1, servers.size())) {
            meet(server);
        }
        eventually(
                "all know each other",
                () -> all(server -> server.command("CLUSTER", "NODES")
                                .lines()
                                .filter(line -> line.contains(" connected") && !line.contains("handshake"))
                                .count()
                        == servers.size()));
        for (int i = 0; i < PRIMARIES; i++) {
            servers.get(PRIMARIES + i).command("CLUSTER", "REPLICATE", id(servers.get(i)));
        }
        eventually(
                "all is well",
                () -> all(server -> server.command("CLUSTER", "INFO").contains("cluster_state:ok")
                        && server.command("INFO", "replication")
                                .matches("(?s).*(connected_slaves:1|master_link_status:up).*")));
    }

    private void meet(RedisProcess server) throws IOException {
        servers.get(0).command("CLUSTER", "MEET", "127.0.0.1", "" + server.port());
    }

    private interface Condition {
        boolean holdsFor(RedisProcess server) throws IOException;
    }

    private boolean all(Condition question) throws IOException {
        for (RedisProcess server : servers) {
            if (!question.holdsFor(server)) {
                return false;
            }
        }
        return true;
    }

    private static String id(RedisProcess server) throws IOException {
        return server.command("CLUSTER", "MYID");
    }

    /** The primaries followed by the replicas, in their initial roles. */
    public List<RedisProcess> servers() {
        return List.copyOf(servers);
    }

    /** The addresses of some of the servers, as a list in YAML. */
    public String uris() {
        return Stream.of(servers.get(0), servers.get(1), servers.get(PRIMARIES))
                .map(server -> "\"" + server.uri() + "\"")
                .collect(Collectors.joining(", ", "[", "]"));
    }

    /** The primary that owns a key's hash slot. */
    public RedisProcess owner(String key) throws IOException {
        for (RedisProcess server : servers) {
            if (owns(server, key)) {
                return server;
            }
        }
        throw new IOException("nobody has the slot of " + key);
    }

    /** Whether a server owns a key's hash slot. */
    public static boolean owns(RedisProcess server, String key) {
        try {
            server.command("GET", key);
            return true;
        } catch (IOException moved) {
            return false;
        }
    }

    /** The initial replica of one of the initial primaries. */
    public RedisProcess replica(RedisProcess primary) {
        return servers.get(servers.indexOf(primary) + PRIMARIES);
    }

    /** Moves a key's hash slot, with all its keys, to another primary, as resharding does. */
    public void move(String key) throws IOException {
        RedisProcess from = owner(key);
        RedisProcess to = servers.get((servers.indexOf(from) + 1) % PRIMARIES);
        String slot = from.command("CLUSTER", "KEYSLOT", key);
        to.command("CLUSTER", "SETSLOT", slot, "IMPORTING", id(from));
        from.command("CLUSTER", "SETSLOT", slot, "MIGRATING", id(to));
        for (String keys = from.command("CLUSTER", "GETKEYSINSLOT", slot, "100");
                !keys.equals("[]");
                keys = from.command("CLUSTER", "GETKEYSINSLOT", slot, "100")) {
            List<String> migrate =
                    new ArrayList<>(List.of("MIGRATE", "127.0.0.1", "" + to.port(), "", "0", "5000", "KEYS"));
            migrate.addAll(List.of(keys.substring(1, keys.length() - 1).split(", ")));
            from.command(migrate.toArray(String[]::new));
        }
        for (RedisProcess server : List.of(to, from)) {
            server.command("CLUSTER", "SETSLOT", slot, "NODE", id(to));
        }
    }

    @Override
    public void close() throws IOException {
        servers.forEach(RedisProcess::close);
        try (var files = Files.list(folder)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(folder);
    }
}
