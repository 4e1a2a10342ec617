package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MINUTE;
import static io.github.indexercoordinator.simulation.World.SECOND;

import io.github.indexercoordinator.lock.Deployment;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.monitor.fleet.Silence;
import io.github.indexercoordinator.monitor.fleet.Silences;
import io.github.indexercoordinator.store.records.SharedRecords;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Checks that, two TTLs after the faults have ended, every store has all data that any store had when they ended. */
final class AgreementCheck {
    final long checkedAt;

    private final History history;
    private final List<Connection> connections;
    private final LockOperations locks;
    private final Map<String, Ledger> atEndOfFaults = new LinkedHashMap<>();

    AgreementCheck(History history) {
        this.history = history;
        checkedAt = history.faultsEnd + 2 * MINUTE;
        connections = history.stores.connect(new Host(history.world, "checker"), Connection.Role.POLLS);
        locks = new LockOperations(history.stores.lockStores(connections));
    }

    void plan() {
        history.world.at(history.faultsEnd + SECOND, this::remember);
        history.world.at(checkedAt, this::check);
    }

    private void remember() {
        Stream.concat(history.jobs().stream(), Stream.of(Deployment.LOCK))
                .forEach(name ->
                        atEndOfFaults.put(name, locks.status(name).result().ledger()));
    }

    private void check() {
        // Only a running node repairs a store, and a newly started node first waits for lock holders.
        if (history.liveNodes().stream().noneMatch(node -> node.host.startedAt < checkedAt - MINUTE)) {
            return;
        }
        history.facts.count("comparisons of the stores");
        atEndOfFaults.forEach((name, expected) -> {
            LockStatus status = locks.status(name).result();
            connections.stream()
                    .filter(store -> status.seenBy(store.name()).ledger().isBehind(expected))
                    .forEach(store -> history.facts.fault("stores disagree on a ledger", name + " in " + store.name()));
        });
        List<Map<String, Silence>> silences = connections.stream()
                .map(store -> new Silences(new SharedRecords(List.of(store), 1))
                        .read()
                        .result())
                .distinct()
                .toList();
        if (silences.size() > 1) {
            history.facts.fault("stores disagree on a silence", silences);
        }
    }
}
