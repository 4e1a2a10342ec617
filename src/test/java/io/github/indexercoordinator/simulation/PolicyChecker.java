package io.github.indexercoordinator.simulation;

import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Checks the guarantees of {@code nodes}, {@code retries} and {@code after}. */
final class PolicyChecker {
    private final World world;
    private final Fleet fleet;
    private final Verdicts verdicts;
    private final List<Start> starts = new ArrayList<>();
    /** By job, when a run was last revoked, given up or abandoned. */
    private final Map<String, Long> excusedAt = new HashMap<>();

    private final Set<String> promisedRetry = new HashSet<>();

    private final Set<String> lostLock = new HashSet<>();

    private record Start(Command command, int nodeLife) {}

    PolicyChecker(World world, Fleet fleet, Verdicts verdicts) {
        this.world = world;
        this.fleet = fleet;
        this.verdicts = verdicts;
    }

    void started(Command command) {
        if (!fleet.policy(command.indexer, command.node.id()).nodes().matches("n" + command.node.id())) {
            verdicts.fault("run on a node outside nodes", command.token);
        }
        starts.add(new Start(command, command.node.life()));
    }

    void released(Released event) {
        if (event.awaitsRepeat()) {
            lostLock.add(event.run().ownerToken());
        }
        if (event.retryIn().isPresent()) {
            verdicts.count("retries");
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
                verdicts.fault("retry lost", run.token);
            }
            // A success is not recorded if its node dies first. Then the run is repeated, and may fail.
            boolean recorded = run.node.life() == start.nodeLife || !followed(run, "a");
            if (run.exitedNormally
                    && run.exitCode == 0
                    && recorded
                    && !followed(run, "b")
                    && !lostLock.contains(run.token)) {
                verdicts.fault("dependent run lost", run.token);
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
