package io.github.indexercoordinator.monitor.contention;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A report on how often jobs ran, waited or were skipped in one time range, with a timeline for each job. Immutable.
 *
 * @param partial messages that explain why the range is not fully covered; empty if it is
 * @param timelines by job name
 */
public record Contention(Instant since, Instant until, List<String> partial, Map<String, JobTimeline> timelines) {
    private static final DateTimeFormatter TO_THE_MILLISECOND =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter();

    // Limits on the skip periods listed per job and reason, for a report on a single job and on several jobs.
    private static final int PERIODS_OF_ONE_JOB = 50;
    private static final int PERIODS_OF_EACH_JOB = 3;

    public Contention {
        partial = List.copyOf(partial);
        timelines = Map.copyOf(timelines);
    }

    /**
     * Returns the report as JSON.
     *
     * @param indexers the jobs to include, in this order
     * @param maxSkips the maximum number of individual skips listed per job
     */
    public JsonObject json(Collection<String> indexers, int maxSkips) {
        JsonArray written = new JsonArray();
        int maxPeriods = indexers.size() == 1 ? PERIODS_OF_ONE_JOB : PERIODS_OF_EACH_JOB;
        for (String indexer : indexers) {
            TimelineJson job = new TimelineJson(timeline(indexer));
            written.add(job.write(maxSkips).mergeIn(job.skipPeriods(maxPeriods)));
        }
        return new JsonObject()
                .put("since", TO_THE_MILLISECOND.format(since))
                .put("until", TO_THE_MILLISECOND.format(until))
                .put("complete", partial.isEmpty())
                .put("partial", new JsonArray(partial))
                .put("indexers", written);
    }

    /**
     * Returns a job's latest run {@code events} (newest first), its {@code skips} per hour, and its {@code lastSkip}.
     */
    public JsonObject past(String indexer) {
        return new TimelineJson(timeline(indexer)).past();
    }

    public boolean covers(String indexer) {
        return timelines.containsKey(indexer);
    }

    private JobTimeline timeline(String indexer) {
        return Objects.requireNonNull(timelines.get(indexer), indexer);
    }
}
