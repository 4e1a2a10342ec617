package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.event.OutputPart;
import io.github.indexercoordinator.fleet.LockJson;
import io.github.indexercoordinator.fleet.Problem;
import io.github.indexercoordinator.fleet.members.Member;
import io.github.indexercoordinator.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.http.StatusJson;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.magento.watch.ViewBacklog;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Everything that {@code status} prints.
 *
 * @param jobs the jobs that were asked for
 * @param problems of those jobs, the nodes and the stores
 * @param partial why the data is only one node's view; empty if it comes from the lock stores
 */
record FleetStatus(
        FleetSnapshot snapshot,
        List<JobStatus> jobs,
        List<Problem> problems,
        Details details,
        Optional<String> partial) {
    /**
     * Data that no health rule needs.
     *
     * @param skips by job, the skipped triggers of the last 24 hours, counted on every node; empty without Redis
     * @param outputs the output of the named jobs that are running or failing
     * @param programs locks that programs hold under their own names
     */
    record Details(
            Optional<Map<String, Long>> skips,
            Map<String, OutputPart> outputs,
            List<LockStatus> programs,
            Map<String, ViewBacklog> backlogs) {
        static Details of(Map<String, OutputPart> outputs) {
            return new Details(Optional.empty(), outputs, List.of(), Map.of());
        }
    }

    FleetStatus {
        Set<String> hidden = new HashSet<>(snapshot.configuration().indexers().keySet());
        jobs.forEach(job -> hidden.remove(job.name()));
        // A job may share its name with a store or a node.
        snapshot.stores().forEach(store -> hidden.remove(store.name()));
        snapshot.nodes()
                .ifPresent(nodes -> Stream.concat(nodes.live().stream(), nodes.gone().stream())
                        .map(Member::name)
                        .forEach(hidden::remove));
        problems = problems.stream()
                .filter(problem -> !hidden.contains(problem.subject()))
                .toList();
    }

    Instant at() {
        return snapshot.at();
    }

    /** Why jobs could not be read although the stores are up. A store outage is reported as a problem instead. */
    Optional<String> readFailure() {
        List<String> errors = snapshot.jobs().stream()
                .flatMap(job -> job.readError().stream())
                .toList();
        if (errors.isEmpty() || !snapshot.canLock()) {
            return Optional.empty();
        }
        String count = errors.size() == 1 ? "1 job" : errors.size() + " jobs";
        return Optional.of("could not read the state of " + count + ": " + errors.get(0));
    }

    /** Why this status is incomplete. */
    Optional<String> caveat() {
        return partial.or(this::readFailure);
    }

    JsonObject toJson() {
        return new StatusJson(snapshot)
                .write(jobs, problems, this::extras)
                .put("partial", caveat().orElse(null))
                .put("programs", LockJson.programs(details.programs()));
    }

    private JsonObject extras(String job) {
        return Optional.ofNullable(details.backlogs().get(job))
                .map(ViewBacklog::json)
                .orElseGet(JsonObject::new)
                .put(
                        "skipped24h",
                        details.skips()
                                .map(known -> known.getOrDefault(job, 0L))
                                .orElse(null));
    }
}
