package io.github.indexercoordinator.chaos;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * How long to go on, and how.
 *
 * @param seed chooses the faults
 */
record ChaosOptions(Duration time, int nodes, Stores stores, long seed) {
    /** Where the locks lie. */
    enum Stores {
        /** In Redis and in MySQL, of which one is enough: two runs may overlap where the documentation says so. */
        EITHER,
        /** As {@link #EITHER}, but the two stores fail in turns, so that there is no split. */
        FALLBACK,
        /** In Redis and in MySQL, and never without MySQL. */
        REQUIRED,
        /** In MySQL alone. */
        MYSQL,
        /** In three independent servers of Redis. */
        REDLOCK,
        /** In a Redis Cluster of six servers and in MySQL, and never without MySQL. */
        CLUSTER;

        boolean mysql() {
            return this != REDLOCK;
        }

        boolean optionalMysql() {
            return this == EITHER || this == FALLBACK;
        }

        /**
         * With a fallback, an ended run's lock must be able to outlast the restart of a store. There and with MySQL
         * alone, a lock also outlasts the restart of its node, which can then take it over early.
         */
        Duration ttl() {
            return Duration.ofSeconds(this == FALLBACK || this == MYSQL ? 8 : 4);
        }
    }

    /** Reads {@code --for=SECONDS --nodes=N --stores=fallback|either|required|mysql|redlock|cluster --seed=N}. */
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
