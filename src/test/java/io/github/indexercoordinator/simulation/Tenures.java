package io.github.indexercoordinator.simulation;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Tracks each run's locks and leases in each server, to distinguish an expected overlap from a faulty one. */
final class Tenures {
    private final World world;
    private final Map<String, Tenure> tenures = new HashMap<>();
    /** By node and job, the servers that did not respond to the latest request. */
    private final Map<String, Set<Server>> unreachable = new HashMap<>();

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
        Set<Server> missing = unreachable.computeIfAbsent(node.id() + " " + indexer, first -> new HashSet<>());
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

    /** Records the outcome of a write that acquires or renews a lock. */
    void lockWriteCompleted(String token, Server server, long sent, boolean held) {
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

    /**
     * Records whether the run's node failed to reach the server while it acquired the locks. Acquiring them takes up to
     * three timeouts: one read and two rounds of writes.
     */
    void granted(Command run, Server server) {
        String caller = run.node.id() + " " + run.indexer;
        long failedAt = lastFailure.getOrDefault(caller + " " + server.name, Long.MIN_VALUE);
        of(run.token, server).missedAtGrant = failedAt >= world.now() - 3 * Fleet.TIMEOUT
                || unreachable.getOrDefault(caller, Set.of()).contains(server);
    }

    /** Whether the server stored this run and has not lost data since. */
    boolean remembers(Command run, Server server) {
        return of(run.token, server).renewed > server.forgotAt;
    }

    /** Whether the server's clock was set after it last stored this token's locks. */
    boolean clockSetSinceStored(String token, Server server) {
        return server.jumpedAt >= Math.max(0, of(token, server).set);
    }

    /** Records that a server has stored a lock, even if the request has already timed out. */
    void set(String token, Server server) {
        Tenure tenure = of(token, server);
        tenure.set = world.now();
        tenure.freed = Long.MAX_VALUE;
    }

    void freed(String token, Server server) {
        Tenure tenure = of(token, server);
        tenure.freed = Math.min(tenure.freed, world.now());
    }

    /** Whether the run's lease in the server is still valid. */
    boolean holds(Command run, Server server) {
        return of(run.token, server).renewed + Fleet.TTL * 99 / 100 > world.now();
    }

    /**
     * Whether the run had a lease in the server and that lease has expired. A frozen node's leases expire at different
     * times.
     */
    boolean leaseExpired(Command run, Server server) {
        return of(run.token, server).renewed >= 0 && !holds(run, server);
    }

    /** Whether the run was granted without an answer from the server. */
    boolean missed(Command run, Server server) {
        return of(run.token, server).missedAtGrant;
    }

    /** Whether the moment is at or after the run's last renewal in the server. */
    boolean notRenewedSince(Command run, Server server, long moment) {
        return moment >= of(run.token, server).renewed;
    }

    /** Whether the server stored the run's lock at the given moment. */
    boolean wasStoredAt(Command run, Server server, long moment) {
        Tenure tenure = of(run.token, server);
        return tenure.set + Fleet.TTL > moment && tenure.freed >= moment;
    }
}
