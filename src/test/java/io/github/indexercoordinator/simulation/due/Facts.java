package io.github.indexercoordinator.simulation.due;

import io.github.indexercoordinator.simulation.Findings;
import io.github.indexercoordinator.simulation.World;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What actually happened in a history. The checks compare the nodes' behavior with this record instead of trusting the
 * ledgers.
 */
final class Facts {
    final List<Work> works = new ArrayList<>();
    /** Every node process that was ever started. */
    final List<Host> nodeHosts = new ArrayList<>();

    final List<Host> cleanStops = new ArrayList<>();
    final Stores stores;

    private final World world;
    private final Findings findings;
    private final Set<String> noted = new HashSet<>();

    Facts(World world, Stores stores, Findings findings) {
        this.world = world;
        this.stores = stores;
        this.findings = findings;
    }

    /** Records a violation, at most once for each history. */
    void fault(String what, Object detail) {
        note("FAULT " + what, detail);
    }

    /** Records a documented exception, at most once for each history. */
    void exception(String what, Object detail) {
        note("exception: " + what, detail);
    }

    private void note(String what, Object detail) {
        if (noted.add(what)) {
            world.trace("%s: %s", what, detail);
            findings.note(what);
        }
    }

    void count(String what) {
        findings.count(what);
    }

    boolean any(Predicate<Work> test) {
        for (Work work : works) {
            if (test.test(work)) {
                return true;
            }
        }
        return false;
    }

    Optional<Work> withToken(String token) {
        return works.stream().filter(work -> work.token.equals(token)).findFirst();
    }

    /** The first data loss that erased a write made at the given time. */
    Optional<Store.DataLoss> lossOf(long writtenAt) {
        return stores.losses().stream()
                .filter(loss -> loss.keptUntil() <= writtenAt && writtenAt <= loss.at())
                .findFirst();
    }

    /** Whether a node has exited, or the store has lost data, since this time. */
    boolean heartbeatLostSince(long time) {
        return nodeHosts.stream().anyMatch(host -> !host.isAlive() && host.exitedAt() >= time) || lostDataSince(time);
    }

    boolean lostDataSince(long time) {
        return stores.losses().stream().anyMatch(loss -> loss.at() >= time);
    }

    /** Whether the store has lost data, and every node that was running then has exited. */
    boolean noNodeSurvivedDataLoss() {
        return stores.losses().stream()
                .anyMatch(loss -> nodeHosts.stream().noneMatch(host -> host.isAlive() && host.startedAt < loss.at()));
    }

    /**
     * Whether a store lost data after a job's state was written at the given time, and no node that had read that state
     * is still running.
     */
    boolean forgottenByAll(String job, long writtenAt) {
        return stores.losses().stream()
                .filter(loss -> writtenAt <= loss.at())
                .anyMatch(loss -> nodeHosts.stream()
                        .noneMatch(host -> host.isAlive() && host.readBetween(job, writtenAt, loss.at(), Set.of())));
    }
}
