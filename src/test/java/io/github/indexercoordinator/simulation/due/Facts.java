package io.github.indexercoordinator.simulation.due;

import io.github.indexercoordinator.simulation.Exemption;
import io.github.indexercoordinator.simulation.Verdicts;
import io.github.indexercoordinator.simulation.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What actually happened in a history. The checks compare the nodes' behavior with this record instead of trusting the
 * ledgers.
 */
final class Facts {
    /** How long a decision and its writes take while the stores respond. */
    static final long WRITE_TIME = 50 * World.MS;

    final List<Work> works = new ArrayList<>();
    /** Every node process that was ever started. */
    final List<Host> nodeHosts = new ArrayList<>();

    final List<Host> cleanStops = new ArrayList<>();
    final Stores stores;

    private final Verdicts verdicts;

    Facts(Stores stores, Verdicts verdicts) {
        this.stores = stores;
        this.verdicts = verdicts;
    }

    void fault(String what, Object detail) {
        verdicts.fault(what, detail);
    }

    /**
     * Records a documented exception if it has a cause.
     *
     * @return whether the cause is present
     */
    boolean exempts(Exemption exemption, Object detail, Optional<?> cause) {
        cause.ifPresent(present -> verdicts.exempt(exemption, detail, present));
        return cause.isPresent();
    }

    void count(String what) {
        verdicts.count(what);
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
        return stores.lossOf(writtenAt, writtenAt + WRITE_TIME);
    }

    /** The first data loss that erased the record of the work's start or of its result. */
    Optional<Store.DataLoss> lossOf(Work work) {
        return stores.lossOf(work.startedAt - WRITE_TIME, work.startedAt)
                .or(() -> stores.lossOf(work.endedAt, work.releasedAt));
    }

    /** The exit of a node since this time, or a data loss, either of which erases a heartbeat's contents. */
    Optional<?> heartbeatLossSince(long time) {
        Optional<Object> exit = nodeHosts.stream()
                .filter(host -> !host.isAlive() && host.exitedAt() >= time)
                .<Object>map(host -> host.name + " has exited")
                .findFirst();
        return exit.or(() -> stores.lossOf(time, Work.NEVER));
    }

    /** The loss, unless a node that was running at its time still is. */
    Optional<Store.DataLoss> withoutSurvivor(Optional<Store.DataLoss> loss) {
        return loss.filter(lost -> nodeHosts.stream().noneMatch(host -> host.isAlive() && host.startedAt < lost.at()));
    }

    /** A loss of a job's state from this time, unless a node that had read that state is still running. */
    Optional<Store.DataLoss> forgottenByAll(String job, long from, long to) {
        return stores.lossOf(from, to)
                .filter(loss -> nodeHosts.stream()
                        .noneMatch(host -> host.isAlive() && host.readBetween(job, from, loss.at(), Set.of())));
    }
}
