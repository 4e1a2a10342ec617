package io.github.indexercoordinator.simulation;

import io.github.indexercoordinator.config.JobPolicy;
import io.github.indexercoordinator.config.OnInterrupt;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Checks the guarantees of {@code onInterrupt: fail}, {@code nodes}, {@code retries} and {@code after}. */
final class PolicyChecker {
    private final World world;
    private final Fleet fleet;
    private final List<Server> servers;
    private final Findings findings;
    private final List<Start> starts = new ArrayList<>();
    /** By job, when a run was last revoked, given up or abandoned. */
    private final Map<String, Long> excusedAt = new HashMap<>();

    private final Set<String> promisedRetry = new HashSet<>();

    private final Set<String> lostLock = new HashSet<>();

    private record Start(Command command, String triggerId, JobPolicy policy, int nodeLife) {}

    PolicyChecker(World world, Fleet fleet, List<Server> servers, Findings findings) {
        this.world = world;
        this.fleet = fleet;
        this.servers = servers;
        this.findings = findings;
    }

    void started(Command command, String triggerId) {
        Start start =
                new Start(command, triggerId, fleet.policy(command.indexer, command.node.id()), command.node.life());
        if (!start.policy.nodes().matches("n" + command.node.id())) {
            findings.fault("run on a node outside nodes");
        }
        if (fleet.atMostOnce()) {
            checkNotRepeated(start);
        }
        starts.add(start);
    }

    private void checkNotRepeated(Start next) {
        world.trace("  for trigger %s", next.triggerId);
        if (next.triggerId.isEmpty()) {
            findings.fault("run without a trigger");
        }
        startsOf(next.command.indexer)
                .filter(first ->
                        first.policy.onInterrupt() == OnInterrupt.FAIL && first.triggerId.equals(next.triggerId))
                .forEach(first -> findings.note(
                        dataLostSince(first.command.startedAt)
                                ? "run repeated after data loss"
                                : "FAULT run repeated despite onInterrupt: fail"));
    }

    /** A frozen node may start its command up to one TTL after the grant was stored. */
    private boolean dataLostSince(long start) {
        return !fleet.required()
                && servers.stream().anyMatch(server -> server.forgotAt >= Math.max(0, start - Fleet.TTL));
    }

    void released(Released event) {
        if (event.awaitsRepeat()) {
            lostLock.add(event.run().ownerToken());
        }
        if (event.retryIn().isPresent()) {
            findings.count("retries");
            promisedRetry.add(event.run().ownerToken());
        }
    }

    void excuse(String job) {
        excusedAt.put(job, world.now());
    }

    void end() {
        if (!fleet.followsUp()) {
            return;
        }
        startsOf("a").forEach(start -> {
            Command run = start.command;
            if (promisedRetry.contains(run.token) && !followed(run, "a")) {
                findings.fault("retry lost");
            }
            // A success is not recorded if its node dies first. Then the run is repeated, and may fail.
            boolean recorded = run.node.life() == start.nodeLife || !followed(run, "a");
            if (run.exitedNormally
                    && run.exitCode == 0
                    && recorded
                    && !followed(run, "b")
                    && !lostLock.contains(run.token)) {
                findings.fault("dependent run lost");
            }
        });
    }

    private boolean followed(Command run, String job) {
        return excusedAt.getOrDefault(job, -1L) >= run.startedAt
                || startsOf(job).anyMatch(next -> next.command.exitedNormally && next.command.startedAt > run.endedAt);
    }

    private Stream<Start> startsOf(String job) {
        return starts.stream().filter(start -> start.command.indexer.equals(job));
    }
}
