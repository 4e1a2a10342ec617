package io.github.indexercoordinator.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides whether a lost lock explains an overlap of two commands. */
final class OverlapCheck {
    private final World world;
    private final Fleet fleet;
    private final List<Server> servers;
    private final Tenures tenures;
    private final Verdicts verdicts;

    /** The nodes and jobs that can notice the latest flush, with the newest erased run that they had read. */
    private final Map<String, Command> witnesses = new HashMap<>();

    private List<Command> erasedRuns = List.of();
    private long witnessesWaitUntil = Long.MIN_VALUE;

    OverlapCheck(World world, Fleet fleet, List<Server> servers, Tenures tenures, Verdicts verdicts) {
        this.world = world;
        this.fleet = fleet;
        this.servers = servers;
        this.tenures = tenures;
        this.verdicts = verdicts;
    }

    /**
     * Call this before a running server loses the given runs. The wait of a node that has seen an earlier loss may be
     * nearly over, so only the first of several losses is checked.
     */
    void beforeFlush(Server server, List<Node> nodes, List<Command> erased) {
        witnesses.clear();
        erasedRuns = erased;
        if (servers.size() == 1
                && (server.forgotAt < 0 || Math.max(server.forgotAt, server.startedAt) + 2 * Fleet.TTL < world.now())) {
            witnessesWaitUntil = world.now() + Fleet.HEARTBEAT;
            for (Command run : erased) {
                nodes.stream()
                        .filter(node -> node.link(server).hasSeen(run))
                        .forEach(node -> witnesses.put(witness(node, run.indexer), run));
            }
        }
    }

    private static String witness(Node node, String job) {
        return node.id() + " " + node.life() + " " + job;
    }

    /** All jobs are in one group, so any other running command is an overlap. */
    void started(Command next, List<Command> running) {
        running.forEach(first -> classify(first, next));
        // The new run's record hides the loss from the other nodes.
        witnesses.clear();
    }

    private void classify(Command first, Command second) {
        String overlap = second.token + " with " + first.token;
        // A frozen node starts its command long after the grant, so either lock may be the one that was lost.
        Optional<Loss> loss = Stream.of(first, second)
                .flatMap(run -> explanation(run, run.equals(first) ? second : first).stream())
                .findFirst();
        boolean hadToWait = !second.exec
                && world.now() < witnessesWaitUntil
                && Optional.ofNullable(witnesses.get(witness(second.node, second.indexer)))
                        .filter(known -> !isRestored(known))
                        .isPresent();
        if (loss.isEmpty()) {
            verdicts.fault("overlap", overlap);
        } else if (hadToWait && loss.get().exemption() == Exemption.LOCK_LOST_WITH_DATA) {
            verdicts.fault("overlap by a node that remembered the lost run", overlap);
        } else {
            verdicts.exempt(loss.get().exemption(), overlap, loss.get().cause());
        }
    }

    /** Whether a late release has restored this run or a later one, which leaves the node no loss to notice. */
    private boolean isRestored(Command known) {
        Server only = servers.get(0);
        return erasedRuns.stream()
                .filter(run -> run.indexer.equals(known.indexer) && run.startedAt >= known.startedAt)
                .anyMatch(run -> tenures.releasedSince(run, only, only.forgotAt));
    }

    private record Loss(Exemption exemption, String cause) {}

    /** A loss of the holder's lock, if the servers that have kept it are too few to exclude the other command. */
    private Optional<Loss> explanation(Command holder, Command other) {
        List<Server> leased =
                servers.stream().filter(server -> tenures.holds(holder, server)).toList();
        List<Server> kept = leased.stream()
                .filter(server -> lossIn(server, holder, other).isEmpty())
                .toList();
        boolean isEnough = fleet.redlock()
                ? kept.size() > servers.size() / 2
                : kept.stream().anyMatch(server -> !server.publishesEvents);
        return leased.stream()
                .flatMap(server -> lossIn(server, holder, other).stream())
                .findFirst()
                .filter(loss -> !isEnough);
    }

    /** With MySQL, a Redis that loses data explains nothing, because it then shows no lock as free for one TTL. */
    private Optional<Loss> lossIn(Server server, Command holder, Command other) {
        if (tenures.notRenewedSince(holder, server, server.setForwardAt)) {
            return loss(Exemption.LOCK_LOST_IN_CLOCK_JUMP, server, "had its clock set forward", server.setForwardAt);
        }
        if (fleet.mysql()) {
            return Optional.empty();
        }
        if (tenures.notRenewedSince(holder, server, server.flushedAt)) {
            return loss(Exemption.LOCK_LOST_WITH_DATA, server, "was flushed", server.flushedAt);
        }
        if (!other.node.link(server).knowsOfRestart() && tenures.notRenewedSince(holder, server, server.forgotAt)) {
            return loss(Exemption.LOCK_LOST_IN_UNNOTICED_RESTART, server, "restarted", server.forgotAt);
        }
        return Optional.empty();
    }

    private static Optional<Loss> loss(Exemption exemption, Server server, String how, long at) {
        return Optional.of(new Loss(exemption, "%s %s at %.3f".formatted(server.name, how, at / 1e6)));
    }
}
