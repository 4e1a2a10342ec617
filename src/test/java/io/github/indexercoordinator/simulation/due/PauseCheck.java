package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MS;

import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.simulation.Exemption;
import io.github.indexercoordinator.simulation.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Checks that the newest acknowledged {@code pause} or {@code resume} (an <i>order</i>) decides whether a job runs. */
final class PauseCheck {
    /** A decision that was under way may still follow the previous order. */
    private static final long IN_FLIGHT = 20 * MS;

    /** The two TTLs within which a node copies an order to the store that lacks it. */
    private static final long COPY_TIME = 2 * World.MINUTE;

    private final World world;
    private final Facts facts;
    /** For each job, the newest order before its last run, and all orders since that run. */
    private final Map<String, List<Order>> orders = new HashMap<>();

    /** For each job, all its orders by their time. */
    private final Map<String, NavigableMap<Long, Order>> allOrders = new HashMap<>();

    /** The jobs whose newest order was reported as unconfirmed, and so may or may not take effect. */
    private final Set<String> unconfirmed = new HashSet<>();

    /**
     * One pause or resume.
     *
     * @param until the end of the pause; for a resume, the same as {@code at}
     * @param missedBy the stores that did not receive the order
     */
    private record Order(long at, long until, Set<String> missedBy) {}

    PauseCheck(World world, Facts facts) {
        this.world = world;
        this.facts = facts;
    }

    /** Records a pause. A resume is recorded as a pause of length zero. */
    void paused(String job, Duration length, Set<String> missedBy) {
        Order order = new Order(world.now(), world.now() + length.toMillis() * MS, missedBy);
        orders.computeIfAbsent(job, first -> new ArrayList<>()).add(order);
        allOrders.computeIfAbsent(job, first -> new TreeMap<>()).put(order.at(), order);
        unconfirmed.remove(job);
    }

    void failed(String job, Throwable cause) {
        if (cause instanceof LockOperations.UnconfirmedException) {
            unconfirmed.add(job);
        }
    }

    boolean isPaused(String job) {
        return world.now() < newest(job).until();
    }

    /** Whether the newest order is a pause that includes the given time, with a margin for decisions in progress. */
    boolean wasPausedAt(String job, long time) {
        Order order = newest(job);
        return !unconfirmed.contains(job) && order.at() + inFlight() < time && time < order.until() - IN_FLIGHT;
    }

    /** Says so if the newest order has reached only a minority of the stores. */
    Optional<String> unconfirmedOrder(String job) {
        return Optional.of("the last pause or resume failed").filter(cause -> unconfirmed.contains(job));
    }

    private Order newest(String job) {
        List<Order> given = orders.getOrDefault(job, List.of());
        return given.isEmpty() ? new Order(0, 0, Set.of()) : given.get(given.size() - 1);
    }

    /**
     * The loss of an order that affects the job's overdue clock, even if a node has restored it since. That is the
     * newest order, or any that was given after the last run started.
     */
    Optional<Store.DataLoss> lossOfOrder(String job) {
        return orders.getOrDefault(job, List.of()).stream()
                .flatMap(order -> facts.lossOf(order.at()).stream())
                .findFirst();
    }

    /** The loss of the order that was in force at this time, unless the node had read it. */
    Optional<Store.DataLoss> lossOfOrderAt(String job, long time, Host node) {
        return Optional.ofNullable(allOrders.get(job))
                .map(given -> given.floorEntry(time))
                .flatMap(order -> lossBeforeRead(job, order.getValue(), node));
    }

    private Optional<Store.DataLoss> lossBeforeRead(String job, Order order, Host node) {
        return facts.lossOf(order.at()).filter(loss -> !node.readBetween(job, order.at(), loss.at(), order.missedBy()));
    }

    /** Why the node may not see the newest order, if one of two stores has missed it. */
    Optional<String> hiddenOrder(String job, Host node) {
        Order order = newest(job);
        return facts.stores
                .hiddenFrom(node, order.at(), order.at())
                .filter(cause -> !order.missedBy().isEmpty());
    }

    void started(String job, Host node) {
        Order order = newest(job);
        orders.getOrDefault(job, new ArrayList<>()).removeIf(older -> !older.equals(order));
        if (world.now() > order.at() + inFlight() && world.now() < order.until() - IN_FLIGHT) {
            violated("run started although the newest order is a pause", job, order, node);
        }
    }

    void skippedAsPaused(String job, Host node) {
        Order order = newest(job);
        if (world.now() > order.until() + inFlight()) {
            violated("trigger skipped as paused after the pause had ended", job, order, node);
        }
    }

    /** How long a decision can be in progress. A backup lock delays a decision until its write times out. */
    private long inFlight() {
        boolean heldUp = facts.stores.all.stream()
                .anyMatch(store -> store.heldUpWriteSince(world.now() - 2 * Connection.TIMEOUT));
        return IN_FLIGHT + (heldUp ? Connection.TIMEOUT : 0);
    }

    /** The loss of an order in Redis before the node had read it, if that node cannot reach MySQL's copy. */
    private Optional<Store.DataLoss> onlyInMysql(String job, Order order, Host node) {
        return facts.stores.grantor().filter(mysql -> !mysql.isReadableFrom(node.machine)).stream()
                .flatMap(mysql -> facts.stores.losses().stream())
                .filter(loss -> loss.erased(order.at(), order.at() + Facts.WRITE_TIME))
                .filter(loss -> world.now() < loss.at() + COPY_TIME)
                .filter(loss -> !node.readBetween(job, order.at(), loss.at(), order.missedBy()))
                .findFirst();
    }

    private void violated(String what, String job, Order order, Host node) {
        Optional<Store.DataLoss> unread = lossBeforeRead(job, order, node);
        if (!facts.exempts(Exemption.CHANGE_IN_MINORITY, job, unconfirmedOrder(job))
                && !facts.exempts(Exemption.STATE_FORGOTTEN_BY_ALL, "order for " + job, unread)
                && !facts.exempts(Exemption.CHANGE_IN_UNREACHABLE_STORE, job, hiddenOrder(job, node))
                && !facts.exempts(Exemption.CHANGE_IN_UNREACHABLE_STORE, job, onlyInMysql(job, order, node))) {
            facts.fault(what, job + " on " + node.name);
        }
    }
}
