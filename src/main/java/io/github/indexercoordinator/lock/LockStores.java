package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.lock.LockStore.View;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The lock stores of a node, and the rule for how many must agree: every required store, and at least a quorum of all
 * stores. With Redis and MySQL, neither of them required, a grant also needs MySQL. Immutable.
 *
 * @param members in the order of the configuration. They are always written in the opposite order.
 * @param quorum one, or a majority for Redlock
 */
public record LockStores(List<Member> members, int quorum) {
    public LockStores {
        members = List.copyOf(members);
    }

    /** Creates a set of stores with a quorum of one. Required stores must still agree. */
    public LockStores(List<Member> members) {
        this(members, 1);
    }

    /** Replaces each member, for example to decorate its store. */
    public LockStores map(UnaryOperator<Member> change) {
        return new LockStores(members.stream().map(change).toList(), quorum);
    }

    /**
     * One store.
     *
     * @param required whether no run may start without it
     * @param commandTimeout how long it may take to reply
     */
    public record Member(LockStore store, boolean required, Duration commandTimeout) {
        /** The store's name. */
        public String name() {
            return store.name();
        }
    }

    /** Whether these stores include a quorum and every required store. */
    boolean enough(Collection<LockStore> stores) {
        return stores.size() >= quorum
                && members.stream().filter(Member::required).allMatch(member -> stores.contains(member.store()));
    }

    /** Whether these stores include every store that publishes events. */
    boolean allPublished(Collection<LockStore> stores) {
        return members.stream()
                .map(Member::store)
                .filter(LockStore::publishesEvents)
                .allMatch(stores::contains);
    }

    boolean required(LockStore store) {
        return members.stream()
                .anyMatch(member -> member.required() && member.store().equals(store));
    }

    /** The names of these stores, in the order of the members. */
    public List<String> names(Collection<LockStore> stores) {
        return members.stream()
                .filter(member -> stores.contains(member.store()))
                .map(Member::name)
                .toList();
    }

    List<String> namesExcept(Collection<LockStore> stores) {
        return members.stream()
                .filter(member -> !stores.contains(member.store()))
                .map(Member::name)
                .toList();
    }

    /**
     * MySQL, if it grants the locks and either store keeps them. That is the case with Redis and MySQL, unless one of
     * them is required.
     */
    public Optional<LockStore> grantor() {
        return haveOptionalFallback() && !members.get(0).required()
                ? Optional.of(members.get(1).store())
                : Optional.empty();
    }

    /** Redis, if there is a {@link #grantor}. */
    Optional<LockStore> keeper() {
        return grantor().map(mysql -> members.get(0).store());
    }

    /** Whether no run with these terms starts without this store, although triggers can be stored without it. */
    boolean grantNeeds(LockStore store, LockTerms terms) {
        return terms.requires(store) || grantor().filter(store::equals).isPresent();
    }

    /** Whether there are exactly two stores, Redis and an optional MySQL. */
    public boolean haveOptionalFallback() {
        return quorum == 1 && members.size() == 2 && !members.get(1).required();
    }

    /**
     * Whether a quorum of these copies still has the newest known run. With Redlock, one server may have a later run
     * that the others refused, so only a copy without any run counts as lost.
     *
     * @param fence the largest known fencing token
     */
    boolean haveKeptData(Collection<Copy> copies, long fence) {
        return copies.stream()
                        .map(copy -> copy.ledger().fence())
                        .filter(known -> known == fence || (quorum > 1 && known > 0))
                        .count()
                >= quorum;
    }

    /**
     * Whether the locks in this store count toward a lease. With Redlock, they do not count for one TTL after that
     * server has lost its data.
     */
    boolean countsTowardLease(LockStore store, Duration ttl) {
        return quorum == 1 || knowsAllLeases(store, ttl);
    }

    /**
     * Whether the store has had its data for at least one TTL. A lease that it lost in a restart can stay in use for
     * that long.
     */
    private static boolean knowsAllLeases(LockStore store, Duration ttl) {
        return store.timeSinceDataLoss().compareTo(ttl) >= 0;
    }

    /**
     * Whether these stores may grant a new lease. A store does not count for one TTL after it has lost its data. One
     * required store that has kept its data is enough, because such a store holds every lease. Where there is a
     * {@link #grantor}, only its data matters, because it shows every lock that has not been released.
     */
    boolean mayGrant(Collection<LockStore> stores, Duration ttl) {
        if (grantor().isPresent()) {
            return knowsAllLeases(grantor().get(), ttl);
        }
        List<LockStore> reliable =
                stores.stream().filter(store -> knowsAllLeases(store, ttl)).toList();
        return enough(reliable) || reliable.stream().anyMatch(this::required);
    }

    /**
     * The stores whose outage, or whose wait after a data loss, prevents every new lease with this TTL. Empty if the
     * stores that are up can grant one.
     */
    public List<LockStore> withholdingGrants(Collection<LockStore> up, Duration ttl) {
        if (enough(up) && grantor().stream().allMatch(up::contains) && mayGrant(up, ttl)) {
            return List.of();
        }
        List<LockStore> unreliable = members.stream()
                .map(Member::store)
                .filter(store -> !up.contains(store) || !knowsAllLeases(store, ttl))
                .toList();
        List<LockStore> needed = unreliable.stream()
                .filter(store -> required(store) || grantor().equals(Optional.of(store)))
                .toList();
        return needed.isEmpty() ? unreliable : needed;
    }

    /** The time until the next restarted store grants leases again; empty if none is waiting. */
    public Optional<Duration> restartWaitLeft(Duration ttl) {
        return members.stream()
                .map(Member::store)
                .filter(store -> !keeper().equals(Optional.of(store)) && !knowsAllLeases(store, ttl))
                .map(store -> ttl.minus(store.timeSinceDataLoss()))
                .min(Comparator.naturalOrder());
    }

    /** Explains the wait after a store may have lost its data; empty if no store is waiting. */
    public Optional<String> restartWait(Duration ttl) {
        return restartWaitLeft(ttl)
                .map(left -> (isRedisWaiting(ttl)
                                ? "Redis has restarted or failed over"
                                : "MySQL has moved to another server")
                        + ", and may have lost locks that are still in use;" + " it grants new locks in "
                        + (left.toSeconds() + 1) + " s");
    }

    private boolean isRedisWaiting(Duration ttl) {
        return grantor().isEmpty()
                && inWriteOrder().stream().anyMatch(store -> store.publishesEvents() && !knowsAllLeases(store, ttl));
    }

    /**
     * The time until which enough stores hold the locks, by the boot clock.
     *
     * @param ends when the lease ends in each store that holds the locks
     */
    Duration leaseEnd(Map<LockStore, Duration> ends, LockTerms terms) {
        Stream<Duration> required = members.stream()
                .filter(member -> member.required() || terms.requires(member.store()))
                .map(member -> ends.getOrDefault(member.store(), Duration.ZERO));
        Duration last = ends.values().stream()
                .sorted(Comparator.reverseOrder())
                .skip(quorum - 1)
                .findFirst()
                .orElse(Duration.ZERO);
        return required.reduce(last, (one, other) -> one.compareTo(other) < 0 ? one : other);
    }

    /**
     * The stores in the order of writing, which is the reverse of the configuration. Redis, which publishes the events,
     * thus comes after MySQL, so that an event follows the writes that it reports.
     */
    List<LockStore> inWriteOrder() {
        List<LockStore> stores = new ArrayList<>();
        members.forEach(member -> stores.add(0, member.store()));
        return stores;
    }

    /** Reads all stores in parallel. Never fails: a store that is down is missing from the result. */
    public Future<Map<LockStore, View>> read(List<String> names) {
        List<Future<View>> reads =
                members.stream().map(member -> member.store().read(names)).toList();
        return Future.join(reads).transform(all -> {
            Map<LockStore, View> views = new LinkedHashMap<>();
            for (int i = 0; i < reads.size(); i++) {
                if (reads.get(i).succeeded()) {
                    views.put(members.get(i).store(), reads.get(i).result());
                }
            }
            return Future.succeededFuture(views);
        });
    }

    Duration longestTimeout() {
        return members.stream()
                .map(Member::commandTimeout)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    /** Calls {@link LockStore#releaseSessionLocks} on every store. Never fails. */
    public Future<Void> releaseSessionLocks(List<String> names, String ownerToken) {
        return Future.join(members.stream()
                        .map(member -> member.store().releaseSessionLocks(names, ownerToken))
                        .toList())
                .transform(all -> Future.succeededFuture());
    }

    /** Closes all connections. Never fails. */
    public Future<Void> close() {
        return Future.join(
                        members.stream().map(member -> member.store().close()).toList())
                .transform(all -> Future.succeededFuture());
    }
}
