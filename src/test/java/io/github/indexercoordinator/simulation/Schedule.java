package io.github.indexercoordinator.simulation;

import static io.github.indexercoordinator.simulation.World.MS;

import io.github.indexercoordinator.lock.LockStore.Lock;
import io.github.indexercoordinator.lock.LockStore.LockEvent;
import io.github.indexercoordinator.lock.LockStore.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One seeded run of the lock simulation. A minute of triggers and faults is followed by a period without faults, in
 * which the fleet must recover.
 */
final class Schedule {
    static final List<String> INDEXERS = List.of("a", "b");

    private static final long HEALING = 60_000 * MS + 6 * Fleet.TTL;

    private final World world;
    private final Fleet fleet;
    private final Checker checker;
    private final List<Server> servers = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();

    private Schedule(long seed, Fleet fleet, Findings findings, boolean traced) {
        this.fleet = fleet;
        world = new World(seed, traced);
        for (int i = 1; i <= fleet.redis(); i++) {
            int place = servers.size();
            servers.add(new Server("redis" + i, true, world, INDEXERS, event -> published(place, event)));
        }
        if (fleet.mysql()) {
            servers.add(new Server("mysql", false, world, INDEXERS, event -> {}));
        }
        Tenures tenures = new Tenures(world);
        checker = new Checker(world, fleet, servers, tenures, findings);
        for (int i = 0; i < fleet.nodes(); i++) {
            nodes.add(new Node(i, world, fleet, servers, tenures, checker));
        }
    }

    /**
     * Runs one schedule.
     *
     * @param traced whether to print a trace
     */
    static void run(long seed, Fleet fleet, Findings findings, boolean traced) {
        findings.begin(seed);
        new Schedule(seed, fleet, findings, traced).run(findings);
    }

    private void published(int server, LockEvent event) {
        nodes.forEach(node -> node.published(servers.get(server), event));
    }

    private void run(Findings findings) {
        nodes.forEach(Node::start);
        checker.sample();
        if (fleet.timesTakeovers()) {
            new Takeovers(world, servers, nodes, checker, findings).run();
        } else if (fleet.timesMaintenance()) {
            new Maintenance(world, nodes, checker, findings).run();
        } else if (fleet.hasUnreachableRun()) {
            new Splits(world, servers, nodes, checker, findings).run();
        } else {
            runRandomFaults();
        }
    }

    private void runRandomFaults() {
        triggers();
        Faults faults = new Faults(world, fleet, servers, nodes, checker);
        for (int i = world.random.nextInt(fleet.faults() + 1); i > 0; i--) {
            world.at(world.upTo(Fleet.SPAN), faults::injectRandomFault);
        }
        for (int i = fleet.operated() ? world.random.nextInt(6) : 0; i > 0; i--) {
            world.at(world.upTo(Fleet.SPAN), faults::operate);
        }
        for (int i = fleet.execs() ? world.random.nextInt(6) : 0; i > 0; i--) {
            String indexer = INDEXERS.get(world.random.nextInt(INDEXERS.size()));
            Node node = nodes.get(world.random.nextInt(nodes.size()));
            world.at(world.upTo(Fleet.SPAN), () -> node.run(node.life(), () -> node.exec(indexer)));
        }
        if (world.chance(0.3)) {
            world.at(Fleet.SPAN / 3, () -> servers.forEach(Server::keepSnapshot));
        }
        world.at(Fleet.SPAN, faults::heal);
        world.run(Fleet.SPAN + HEALING);
        checker.end(nodes);
    }

    private void triggers() {
        for (int i = world.random.nextInt(12); i >= 0; i--) {
            SentTrigger first = new SentTrigger(
                    INDEXERS.get(world.random.nextInt(INDEXERS.size())),
                    world.chance(0.5) || fleet.atMostOnce() || fleet.instant() ? "t" + i : null);
            boolean broadcast = fleet.redis() > 0 && world.chance(fleet.instant() ? 0.3 : 0.8);
            long at = world.upTo(Fleet.SPAN);
            world.at(at, () -> recordAndSend(first, broadcast));
            if (first.id != null && world.chance(0.3)) {
                long later = world.upTo(world.chance(0.5) ? 500 * MS : 10_000 * MS);
                world.at(at + later, () -> send(first, broadcast));
            }
            if (fleet.instant()) {
                for (String prefix : List.of("u", "v", "w")) {
                    SentTrigger next = new SentTrigger(first.indexer, prefix + i);
                    world.at(at + world.upTo(20 * MS), () -> recordAndSend(next, broadcast));
                }
            } else if (world.chance(0.4)) {
                SentTrigger second = new SentTrigger(first.indexer, fleet.atMostOnce() ? "u" + i : null);
                world.at(at + world.upTo(3000 * MS), () -> recordAndSend(second, broadcast));
            }
        }
    }

    private void recordAndSend(SentTrigger asked, boolean broadcast) {
        checker.triggerSent(asked);
        send(asked, broadcast);
    }

    private void send(SentTrigger asked, boolean broadcast) {
        world.trace("TRIGGER for %s, id %s, to %s", asked.indexer, String.valueOf(asked.id), broadcast ? "all" : "one");
        if (broadcast) {
            servers.stream()
                    .filter(server -> server.publishesEvents
                            && server.downUntil <= world.now()
                            && server.frozenUntil <= world.now())
                    .forEach(redis -> nodes.forEach(node -> node.published(redis, asked)));
        } else {
            Node node = nodes.get(world.random.nextInt(nodes.size()));
            node.run(node.life(), () -> node.trigger(asked, false));
        }
    }

    /** The locks that the server currently stores. */
    static List<Lock> locks(Server server) {
        return server.read(List.of("a", "b", "group.g")).locks().stream()
                .filter(lock -> !lock.owner().isEmpty())
                .toList();
    }

    /** Takes a lock as a shell script would, with {@code SET key value NX PX ttl}. */
    static void script(Server server, String name, long time) {
        if (server.read(List.of(name)).locks().get(0).owner().isEmpty()) {
            String ledger = server.read(List.of(name)).ledgerText();
            var unused = server.write(new Write(
                    List.of(name), ledger, ledger, "script", "script", Duration.ofMillis(time / MS), Optional.empty()));
        }
    }
}
