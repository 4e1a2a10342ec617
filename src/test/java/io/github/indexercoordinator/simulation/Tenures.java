package io.github.indexercoordinator.simulation;

import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LedgerJson;
import java.util.HashMap;
import java.util.Map;

/** Tracks each run's locks and leases in each server, to distinguish an expected overlap from a faulty one. */
final class Tenures {
    private final World world;
    private final Map<String, Tenure> tenures = new HashMap<>();
    private final Map<String, Command> commands = new HashMap<>();
    /** When a server last stored each token's locks. */
    private final Map<String, Long> lastSet = new HashMap<>();
    /** When a write that takes a token's locks last failed, was refused, or arrived or was answered late. */
    private final Map<String, Long> lastDisturbance = new HashMap<>();

    /** One run's locks in one server. */
    private static final class Tenure {
        private long renewed = Long.MIN_VALUE / 2;
        private long set = Long.MIN_VALUE / 2;
        private long freed = Long.MAX_VALUE;
        private long lastRelease = -1;
        private boolean hasResult;
        private boolean revoked;
        private boolean reliesOnRedis;
    }

    Tenures(World world) {
        this.world = world;
    }

    void started(Command command) {
        commands.put(command.token, command);
    }

    /** When the token's command started or, if it never did, when its locks were last stored. */
    long startOf(String token) {
        Command command = commands.get(token);
        return command == null ? lastSet.getOrDefault(token, -1L) : command.startedAt;
    }

    boolean isOfExec(String token) {
        return commands.containsKey(token) && commands.get(token).exec;
    }

    String tokenOf(String runId) {
        return lastSet.keySet().stream()
                .filter(token -> token.endsWith(runId))
                .findFirst()
                .orElseThrow();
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

    /** What the last lock write that the server applied has said. */
    boolean reliesOnRedis(Command run, Server server) {
        return of(run.token, server).reliesOnRedis;
    }

    boolean wasStored(Command run, Server server) {
        return of(run.token, server).renewed >= 0;
    }

    /** Whether the server stored the run's result while the run still had a lease. */
    boolean hasResult(Command run, Server server) {
        return of(run.token, server).hasResult;
    }

    /** Whether the result that the server has stored is an operator's revocation. */
    boolean isRevoked(Command run, Server server) {
        return of(run.token, server).revoked;
    }

    /** Whether the server's clock was set after it last stored this token's locks. */
    boolean clockSetSinceStored(String token, Server server) {
        return server.jumpedAt >= Math.max(0, of(token, server).set);
    }

    /** Records that a server has stored a lock, even if the request has already timed out. */
    void set(String token, Server server, boolean reliesOnRedis) {
        Tenure tenure = of(token, server);
        tenure.reliesOnRedis = reliesOnRedis;
        tenure.set = world.now();
        tenure.freed = Long.MAX_VALUE;
        lastSet.put(token, world.now());
    }

    void freed(String token, Server server, String ledger) {
        Tenure tenure = of(token, server);
        Command run = commands.get(token);
        if (run != null && !run.isRunning() && !tenure.hasResult && holds(run, server)) {
            Ledger stored = LedgerJson.parse(ledger);
            tenure.hasResult = stored.settledFence() >= run.fence;
            tenure.revoked = stored.last().info().outcome().equals(RunOutcome.REVOKED);
        }
        tenure.freed = Math.min(tenure.freed, world.now());
        tenure.lastRelease = world.now();
    }

    /** Whether the run's release has written its record to the server since this moment. */
    boolean releasedSince(Command run, Server server, long moment) {
        return of(run.token, server).lastRelease >= moment;
    }

    /** Whether the run's lease in the server is still valid. */
    boolean holds(Command run, Server server) {
        return of(run.token, server).renewed + Fleet.TTL * 99 / 100 > world.now();
    }

    /** Whether the moment is at or after the run's last renewal in the server. */
    boolean notRenewedSince(Command run, Server server, long moment) {
        return moment >= of(run.token, server).renewed;
    }

    /** Whether the server stored the run's lock at the given moment. */
    boolean wasStoredAt(String token, Server server, long moment) {
        Tenure tenure = of(token, server);
        return tenure.set + Fleet.TTL > moment && tenure.freed >= moment;
    }
}
