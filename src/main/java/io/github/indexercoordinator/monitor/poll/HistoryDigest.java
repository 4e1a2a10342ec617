package io.github.indexercoordinator.monitor.poll;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.ErrorLine;
import io.github.indexercoordinator.event.PublishedEvent;
import io.github.indexercoordinator.event.SkipReason;
import io.github.indexercoordinator.lock.RunError;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.lock.RunStats;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.history.History;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Facts about jobs that their ledgers lack, derived from the event history in Redis.
 *
 * @param runs run statistics by job, used if a ledger has none because version 0.1 ran the job
 * @param refused the triggers that were refused during a store outage, unless their job has started since
 */
record HistoryDigest(Map<String, RunStats> runs, RefusedTriggers refused) {
    static final HistoryDigest NONE = new HistoryDigest(Map.of(), new RefusedTriggers());

    private static final Duration MAX_AGE = Duration.ofHours(24);

    /**
     * Never fails.
     *
     * @param remember how long the nodes treat a trigger id as used
     */
    static Future<HistoryDigest> read(FleetSources sources, Instant now, Duration remember) {
        if (sources.anyRedis().isEmpty()) {
            return Future.succeededFuture(NONE);
        }
        History history = sources.history();
        Instant since = now.minus(MAX_AGE);
        Future<History.Page> runs =
                history.read(new History.Query(Optional.empty(), since, Limits.HISTORY_EVENTS, false));
        Future<History.Page> all =
                history.read(new History.Query(Optional.empty(), since, Limits.HISTORY_EVENTS, true));
        return Future.all(runs, all)
                .map(both -> new HistoryDigest(runs(runs.result()), refused(all.result(), remember)))
                .otherwise(NONE);
    }

    private static List<PublishedEvent> oldestFirst(History.Page page) {
        List<PublishedEvent> events = new ArrayList<>(page.published());
        Collections.reverse(events);
        return events.stream()
                .sorted(Comparator.comparing(published -> published.event().at()))
                .toList();
    }

    private static Map<String, RunStats> runs(History.Page page) {
        Map<String, RunStats> runs = new HashMap<>();
        for (PublishedEvent published : oldestFirst(page)) {
            if (published.event() instanceof CoordinatorEvent.Released end) {
                RunStats before = runs.getOrDefault(end.indexerId(), RunStats.NONE);
                runs.put(end.indexerId(), before.including(runInfo(published.node(), end)));
            }
        }
        return runs;
    }

    private static RunInfo runInfo(String node, CoordinatorEvent.Released end) {
        long at = end.at().toEpochMilli();
        String error = end.outputTail().map(ErrorLine::of).orElse("");
        return new RunInfo(
                node,
                end.run().triggerId().orElse(""),
                end.run().source(),
                "",
                RunInfo.Reason.TRIGGER,
                1,
                "",
                "",
                at - end.duration().toMillis(),
                end.outcome(),
                end.detail().orElse(""),
                at,
                new RunInfo.Failures(
                        end.failed() ? 1 : 0,
                        at,
                        RunError.of(error),
                        node,
                        end.run().runId()));
    }

    private static RefusedTriggers refused(History.Page page, Duration remember) {
        RefusedTriggers refused = new RefusedTriggers();
        for (PublishedEvent published : oldestFirst(page)) {
            if (published.event() instanceof CoordinatorEvent.Skipped skip && skip.reason() == SkipReason.UNAVAILABLE) {
                refused.add(skip, skip.at(), remember);
            } else if (published.event() instanceof CoordinatorEvent.LockWon won
                    && won.run().kind().countsAsResult()) {
                refused.forget(won.indexerId());
            }
        }
        return refused;
    }
}
