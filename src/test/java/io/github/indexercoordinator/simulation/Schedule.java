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
 * One run of the lock simulation. A minute of triggers and faults is followed by a period without faults, in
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

    private Schedule(Fleet fleet, World world, Findings findings) {
        this.fleet = fleet;
        this.world = world;
        for (String name : fleet.storeNames()) {
            int place = servers.size();
            servers.add(new Server(name, fleet, world, INDEXERS, event -> published(place, event)));
        }
        Tenures tenures = new Tenures(world);
        checker = new Checker(world, fleet, servers, tenures, new Verdicts(world, findings));
        for (int i = 0; i < fleet.nodes(); i++) {
            nodes.add(new Node(i, world, fleet, servers, tenures, checker));
        }
    }

    static void run(Plan plan, World world, Findings findings) {
        new Schedule(Fleet.of(plan.fleet()), world, findings).run(plan, findings);
    }

    private void published(int server, LockEvent event) {
        nodes.forEach(node -> node.published(servers.get(server), event));
    }

    private void run(Plan plan, Findings findings) {
        nodes.forEach(Node::start);
        checker.sample();
        if (fleet.timesTakeovers()) {
            new Takeovers(world, servers, nodes, checker, findings).run();
        } else if (fleet.timesMaintenance()) {
            new Maintenance(world, nodes, checker, findings).run();
        } else if (fleet.timesFallbacks()) {
            new Fallbacks(world, servers, nodes, checker, findings).run();
        } else if (fleet.hasUnreachableRun()) {
            new UnreachableResults(world, servers, nodes, checker, findings).run();
        } else {
            world.play(plan, new Performer(world, fleet, servers, nodes, checker)::perform);
            world.run(Fleet.SPAN + HEALING);
            checker.end(nodes);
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
