package io.github.indexercoordinator.chaos;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The command line options of a chaos test.
 *
 * @param seed selects the faults
 */
record ChaosOptions(Duration time, int nodes, Stores stores, long seed) {
    /** The lock stores of the fleet. */
    enum Stores {
        /** Redis and MySQL, with the default rule: MySQL grants a lock, and either store keeps it. */
        FALLBACK,
        /** Redis and MySQL, with MySQL required. */
        REQUIRED,
        /** MySQL only. */
        MYSQL,
        /** Three independent Redis servers. */
        REDLOCK,
        /** A Redis Cluster of six servers and MySQL, with MySQL required. */
        CLUSTER;

        boolean mysql() {
            return this != REDLOCK;
        }

        boolean optionalMysql() {
            return this == FALLBACK;
        }

        /**
         * The lock TTL. It is longer for {@link #FALLBACK} and {@link #MYSQL}, so that a lock outlasts its node's
         * restart and the node can take the run over early. For {@link #FALLBACK}, the lock of a finished run must also
         * be able to outlast a store's restart.
         */
        Duration ttl() {
            return Duration.ofSeconds(this == FALLBACK || this == MYSQL ? 8 : 4);
        }
    }

    /** Reads {@code --for=SECONDS --nodes=N --stores=fallback|required|mysql|redlock|cluster --seed=N}. */
    static ChaosOptions of(String[] args) {
        Map<String, String> given = new TreeMap<>(Map.of(
                "--for", "60", "--nodes", "3", "--stores", "required", "--seed", Long.toString(System.nanoTime())));
        for (String arg : args) {
            String[] parts = arg.split("=", 2);
            if (parts.length < 2 || !given.containsKey(parts[0])) {
                throw new IllegalArgumentException("unknown option " + arg + "; valid options: " + given.keySet());
            }
            given.put(parts[0], parts[1]);
        }
        return new ChaosOptions(
                Duration.ofSeconds(Long.parseLong(given.getOrDefault("--for", ""))),
                Integer.parseInt(given.getOrDefault("--nodes", "")),
                Stores.valueOf(given.getOrDefault("--stores", "").toUpperCase(Locale.ROOT)),
                Long.parseLong(given.getOrDefault("--seed", "")));
    }
}
