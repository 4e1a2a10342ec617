package io.github.indexercoordinator.simulation;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** What each run has had of each server: to tell an overlap that was to be expected from one that is a fault. */
final class Tenures {
    private final World world;
    private final Map<String, Tenure> tenures = new HashMap<>();
    /** By node and indexer, the servers that did not respond last. */
    private final Map<String, Set<Server>> silent = new HashMap<>();

    /** When a request last failed, by node, job and server. */
    private final Map<String, Long> lastFailure = new HashMap<>();
    /** When a write that takes a token's locks last failed, was refused, or arrived or was answered late. */
    private final Map<String, Long> lastDisturbance = new HashMap<>();

    /** One run's locks in one server. */
    private static final class Tenure {
        private long renewed = Long.MIN_VALUE / 2;
        private long set = Long.MIN_VALUE / 2;
        private long freed = Long.MAX_VALUE;
        private boolean missedAtGrant;
    }

    Tenures(World world) {
        this.world = world;
    }

    void reached(Node node, String indexer, Server server, boolean answered) {
        Set<Server> missing = silent.computeIfAbsent(node.id() + " " + indexer, first -> new HashSet<>());
        if (answered) {
            missing.remove(server);
        } else {
            missing.add(server);
            lastFailure.put(node.id() + " " + indexer + " " + server.name, world.now());
        }
    }

    private Tenure of(String token, Server server) {
        return tenures.computeIfAbsent(token + " " + server.name, first -> new Tenure());
    }

    /** A node has asked for a lock, or renewed it. */
    void asked(String token, Server server, long sent, boolean held) {
        if (held) {
            of(token, server).renewed = sent;
        }
        // A node that was frozen reads the reply too late to use it, and repeats the write.
        if (!held || world.now() - sent > Fleet.TIMEOUT) {
            disturbed(token);
        }
    }

    void disturbed(String token) {
        lastDisturbance.put(token, world.now());
    }

    long disturbedAt(String token) {
        return lastDisturbance.getOrDefault(token, 0L);
    }

    /** Records whether the attempt that granted this run, one read and two rounds of writes, missed the server. */
    void granted(Command run, Server server) {
        String caller = run.node.id() + " " + run.indexer;
        long failedAt = lastFailure.getOrDefault(caller + " " + server.name, Long.MIN_VALUE);
        of(run.token, server).missedAtGrant = failedAt >= world.now() - 3 * Fleet.TIMEOUT
                || silent.getOrDefault(caller, Set.of()).contains(server);
    }

    /** Whether the server stored this run and has not lost data since. */
    boolean remembers(Command run, Server server) {
        return of(run.token, server).renewed > server.forgotAt;
    }

    /** Whether the server's clock was set after it last stored this token's locks. */
    boolean clockSetUnder(String token, Server server) {
        return server.jumpedAt >= Math.max(0, of(token, server).set);
    }

    /** A server has set a lock, whether anybody still waits for that or not. */
    void set(String token, Server server) {
        Tenure tenure = of(token, server);
        tenure.set = world.now();
        tenure.freed = Long.MAX_VALUE;
    }

    void freed(String token, Server server) {
        Tenure tenure = of(token, server);
        tenure.freed = Math.min(tenure.freed, world.now());
    }

    /** Whether a run's lease in a server has not ended. */
    boolean holds(Command run, Server server) {
        return of(run.token, server).renewed + Fleet.TTL * 99 / 100 > world.now();
    }

    /** Whether a run had a lease in a server that has ended since: those of a frozen node end one after the other. */
    boolean ranOut(Command run, Server server) {
        return of(run.token, server).renewed >= 0 && !holds(run, server);
    }

    /** Whether the run was granted without an answer from the server. */
    boolean missed(Command run, Server server) {
        return of(run.token, server).missedAtGrant;
    }

    /** Whether something has happened to a server since a run was renewed there. */
    boolean since(Command run, Server server, long moment) {
        return moment >= of(run.token, server).renewed;
    }

    /** Whether a run's lock stood in a server at a moment. */
    boolean stood(Command run, Server server, long moment) {
        Tenure tenure = of(run.token, server);
        return tenure.set + Fleet.TTL > moment && tenure.freed >= moment;
    }
}
