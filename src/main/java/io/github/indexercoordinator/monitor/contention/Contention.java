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
 * The timelines of all jobs for one time range. Immutable.
 *
 * @param partial why not all of that time is covered, in words; empty if it is
 * @param timelines by indexer
 */
public record Contention(Instant since, Instant until, List<String> partial, Map<String, JobTimeline> timelines) {
    private static final DateTimeFormatter TO_THE_MILLISECOND =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter();

    // The most skip periods for each reason.
    private static final int PERIODS_OF_ONE_JOB = 50;
    private static final int PERIODS_OF_EACH_JOB = 3;

    public Contention {
        partial = List.copyOf(partial);
        timelines = Map.copyOf(timelines);
    }

    /**
     * What programs get to read.
     *
     * @param indexers the jobs to include, in this order
     * @param mostSkips how many single skips of each at most
     */
    public JsonObject json(Collection<String> indexers, int mostSkips) {
        JsonArray written = new JsonArray();
        int maxPeriods = indexers.size() == 1 ? PERIODS_OF_ONE_JOB : PERIODS_OF_EACH_JOB;
        for (String indexer : indexers) {
            TimelineJson job = new TimelineJson(timeline(indexer));
            written.add(job.write(mostSkips).mergeIn(job.skipPeriods(maxPeriods)));
        }
        return new JsonObject()
                .put("since", TO_THE_MILLISECOND.format(since))
                .put("until", TO_THE_MILLISECOND.format(until))
                .put("complete", partial.isEmpty())
                .put("partial", new JsonArray(partial))
                .put("indexers", written);
    }

    /** The last {@code events} of an indexer's runs, the newest first, its {@code skips} by the hour, and the {@code lastSkip}. */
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
