package io.github.indexercoordinator.monitor.history;

import io.github.indexercoordinator.event.CoordinatorEvent.Skipped;
import io.github.indexercoordinator.event.PublishedEvent;
import io.github.indexercoordinator.store.redis.JobRecordEntry;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What Redis keeps of one job, whatever its age.
 *
 * @param results one event per run, with fewer details than the original: its end or, without one, its start
 * @param dropped the last triggers that a pause has dropped
 * @param completeSince the time from which no result is missing; empty if there is no such time
 */
public record JobRecord(List<PublishedEvent> results, List<Skipped> dropped, Optional<Instant> completeSince) {
    public static final JobRecord NONE = new JobRecord(List.of(), List.of(), Optional.empty());

    /** Merges the records of those Redis servers that responded, out of this many. */
    static JobRecord ofReplicas(List<JobRecord> records, int servers) {
        Map<List<?>, Skipped> dropped = new LinkedHashMap<>();
        records.stream()
                .flatMap(record -> record.dropped.stream())
                .forEach(skip -> dropped.putIfAbsent(
                        List.of(skip.triggerId(), skip.source(), skip.pause(), JobRecordEntry.periodOf(skip)), skip));
        return new JobRecord(
                records.stream().flatMap(record -> record.results.stream()).toList(),
                List.copyOf(dropped.values()),
                PageMerger.completeOnMajority(
                        records.stream().map(JobRecord::completeSince).toList(), servers));
    }

    /** The time of the oldest result, if the record has had to remove older ones. */
    Optional<Instant> trimmedBefore() {
        if (RunHistory.of(results).size() < JobRecordEntry.MAX_RESULTS) {
            return Optional.empty();
        }
        return results.stream().map(result -> result.event().at()).min(Comparator.naturalOrder());
    }
}
