package io.github.indexercoordinator.monitor.fleet.snapshot;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.lock.Deployment;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.Reservation;
import io.github.indexercoordinator.lock.RunInfo;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Names what keeps a job from starting. */
public record Blockers(FleetSnapshot fleet) {
    private static final int MAX_NAMED = 3;

    /** A phrase such as "import on web1 (group catalog)". Empty if nothing is known, or the job itself is running. */
    public Optional<String> of(JobStatus job) {
        if (job.lock().currentRun().isPresent()) {
            return Optional.empty();
        }
        return job.lock()
                .holder()
                .or(() -> holderOf(Deployment.LOCK))
                .map(this::describe)
                .or(() -> groupHolder(job))
                .or(() -> holderOf(Reservation.FLEET)
                        .map(waiting ->
                                "exec --all on " + waiting.node().orElse("?") + ", which is waiting for its locks"))
                .or(() -> maxRuns(job));
    }

    private Optional<Holder> holderOf(String lock) {
        return fleet.sharedLocks().get(lock).flatMap(LockStatus::holder);
    }

    private Optional<String> groupHolder(JobStatus job) {
        return Stream.concat(job.settings().groups().stream(), Reservation.groupYieldedToBy(job.settings()).stream())
                .flatMap(
                        group -> holderOf(IndexerSettings.lockName(group))
                                .map(holder -> describe(holder) + " (group " + group + ")")
                                .stream())
                .findFirst();
    }

    private Optional<String> maxRuns(JobStatus job) {
        int limit = fleet.configuration().maxRuns();
        List<String> running = fleet.allJobs()
                .flatMap(other -> other
                        .lock()
                        .currentRun()
                        .filter(run -> run.kind() == RunKind.JOB
                                && fleet.profileOf(run.node()).mayRun(job.settings()))
                        .map(run -> other.name() + " on " + run.node())
                        .stream())
                .toList();
        if (limit == 0 || running.size() < limit || !job.lock().ledger().hasPendingRun()) {
            return Optional.empty();
        }
        String more = running.size() > MAX_NAMED ? " and " + (running.size() - MAX_NAMED) + " more" : "";
        return Optional.of(running.stream()
                .limit(MAX_NAMED)
                .collect(Collectors.joining(", ", "", more + " (maxRuns: " + limit + ")")));
    }

    /**
     * Describes the holder of a lock. A run can hold several locks but is recorded in the ledger of only one, so all
     * locks are searched for it.
     */
    public String describe(Holder holder) {
        if (holder.revoked()) {
            return "a cancelled run that is stopping";
        }
        if (holder.external()) {
            return "an external program ('" + holder.ownerToken() + "')";
        }
        String node = holder.node().orElseThrow();
        return Stream.concat(fleet.locks(), fleet.removed().stream().map(JobStatus::lock))
                .filter(lock -> lock.ledger().last().ownerToken().equals(holder.ownerToken()))
                .findFirst()
                .map(lock -> describe(lock.name(), lock.ledger().last().info()) + " on " + node)
                .orElse("a process on " + node);
    }

    private static String describe(String lock, RunInfo run) {
        return switch (run.kind()) {
            case JOB -> lock;
            case EXEC -> "exec " + lock;
            case HOLD -> run.program();
            case MULTI_EXEC, DEPLOYMENT -> run.kind().description();
        };
    }
}
