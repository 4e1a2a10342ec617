package io.github.indexercoordinator.chaos;

import io.github.indexercoordinator.chaos.ChaosOptions.Stores;
import java.util.List;
import java.util.stream.Stream;

/**
 * The faults that were injected, and what they can explain. Times are microseconds of the host's wall clock.
 *
 * @param stores the lock stores of the fleet
 */
record FaultLog(Stores stores, List<Fault> faults) {
    /** How long a node may need to reconnect after a fault. */
    private static final long RECONNECT = 3_000_000;

    /**
     * One fault.
     *
     * @param target a node ({@code web1}), a store ({@code redis-0}) or a connection ({@code web1-mysql})
     */
    record Fault(String target, boolean losesData, long from, long until) {
        private boolean touches(long start, long end) {
            return from <= end && start <= until + RECONNECT;
        }
    }

    /** The store that a fault's target refers to; empty if the target is a node. */
    private static String storeOf(String target) {
        return target.replaceFirst("^web\\d+-?", "");
    }

    /** Whether the node was healthy and reached enough stores during the TTL before this time. */
    boolean couldRenew(String node, long time) {
        List<String> broken = faults.stream()
                .filter(fault -> fault.touches(time - ttl(), time))
                .map(Fault::target)
                .toList();
        List<String> usable = Stream.of("mysql", "redis-0", "redis-1", "redis-2")
                .filter(store -> !broken.contains(store) && !broken.contains(node + "-" + store))
                .toList();
        boolean enough =
                switch (stores) {
                    case REQUIRED, MYSQL, CLUSTER -> usable.contains("mysql");
                    case FALLBACK -> usable.contains("mysql") || usable.contains("redis-0");
                    case REDLOCK ->
                        usable.stream()
                                        .filter(store -> store.startsWith("redis"))
                                        .count()
                                >= 2;
                };
        return enough && !broken.contains(node);
    }

    /**
     * Whether a documented exception applies to this period: a data loss that no other store compensates for. That
     * requires faults in two stores, so close together that the stores had no time to converge in between.
     */
    boolean hasException(long start, long end) {
        return faults.stream()
                .filter(fault -> fault.touches(start - convergence(), end))
                .anyMatch(fault -> faults.stream().anyMatch(other -> other.from <= end && combine(fault, other)));
    }

    private boolean combine(Fault one, Fault other) {
        String first = storeOf(one.target);
        String second = storeOf(other.target);
        boolean close = one.from < other.until + convergence() && other.from < one.until + convergence();
        boolean unsafe = (stores.optionalMysql() || stores == Stores.REDLOCK) && (one.losesData || other.losesData);
        return unsafe && close && !first.isEmpty() && !second.isEmpty() && !first.equals(second);
    }

    /** How long after a store's fault the stores may still differ. */
    private long convergence() {
        return 2 * ttl();
    }

    private long ttl() {
        return stores.ttl().toMillis() * 1000;
    }
}
