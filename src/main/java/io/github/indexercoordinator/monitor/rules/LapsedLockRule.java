package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.lock.Deployment;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.lock.Reservation;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.StoreStatus;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;

/**
 * Reports a run that has vanished together with Redis. Its locks stay held, because only Redis could show whether it is
 * still alive. A run with several locks is reported once.
 */
final class LapsedLockRule implements HealthRule {
    @Override
    public ProblemKind kind() {
        return ProblemKind.BLOCKED;
    }

    @Override
    public void check(FleetSnapshot fleet, Findings findings) {
        if (fleet.stores().stream().filter(StoreStatus::isRedis).allMatch(StoreStatus::isUp)) {
            return;
        }
        Set<String> reported = new HashSet<>();
        fleet.locks()
                .filter(lock -> !lock.name().equals(Reservation.FLEET))
                .sorted(Comparator.comparing(lock -> !lock.name().equals(Deployment.LOCK)))
                .forEachOrdered(lock -> lock.holder()
                        .filter(holder -> holder.hasLapsed() && !holder.external() && reported.add(holder.ownerToken()))
                        .ifPresent(holder -> findings.report(problem(lock, holder, fleet))));
    }

    private Problem problem(LockStatus lock, Holder holder, FleetSnapshot fleet) {
        String subject = Subjects.ofLock(lock.name());
        String node = OwnerToken.node(holder.ownerToken().replace(OwnerToken.REVOKED, ""))
                .orElse("its server");
        String rerun = fleet.configuration().indexers().containsKey(lock.name())
                ? ". That drops the run, so trigger the job again"
                : "";
        return Problem.critical(
                        kind(),
                        subject,
                        subject + " stays locked: its run on " + node + " has stopped renewing the lock in MySQL,"
                                + " and may continue on Redis, which is unavailable to "
                                + StoreDownRule.reader(fleet),
                        "Restore Redis. Or check that " + node + " is off, and then: indexer-coordinator release "
                                + HungExecRule.releaseArgument(lock.name(), fleet) + " --force --now" + rerun)
                .withSince(fleet.at().plus(holder.remainingTtl().orElseThrow()));
    }
}
