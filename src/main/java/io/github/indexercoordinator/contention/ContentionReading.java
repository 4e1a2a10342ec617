package io.github.indexercoordinator.contention;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.event.History;
import io.github.indexercoordinator.event.RecentEvents;
import io.github.indexercoordinator.event.redis.RedisHistory;
import io.github.indexercoordinator.event.redis.RedisHistory.Coverage;
import io.github.indexercoordinator.event.redis.RedisHistory.SkipCount;
import io.vertx.core.Future;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the contention from where the whole fleet's events are kept. Never waits.
 *
 * @param mostRuns about how many events of runs the history keeps at most
 */
public record ContentionReading(Collection<String> indexers, RedisHistory history, int mostRuns, InstantSource clock) {
    public ContentionReading {
        indexers = List.copyOf(indexers);
    }

    /** The time from a moment until now; fails when Redis does not respond. */
    public Future<Contention> read(Instant since) {
        Stories stories = new Stories(indexers, since);
        Instant until = clock.instant();
        Future<Coverage> told = history.replay(since, stories);
        Future<List<SkipCount>> counted = history.skipCounts(since, until);
        return Future.all(told, counted).map(both -> {
            Map<String, Story> all = stories.told(until, counted.result());
            return new Contention(since, until, partial(told.result(), all.values()), all);
        });
    }

    /**
     * What one node remembers, for want of anything better: never the whole.
     *
     * @param why no more is known, for people
     */
    public static Future<Contention> remembered(
            Collection<String> indexers, RecentEvents recent, Instant since, Instant until, String why) {
        Stories stories = new Stories(indexers, since);
        return History.of(recent)
                .read(new History.Query(Optional.empty(), since, Limits.EVENTS, true))
                .map(page -> {
                    page.events().forEach(stories);
                    String partial = "%s: only this node's recent events (%,d) are available"
                            .formatted(why, page.events().size());
                    return new Contention(since, until, List.of(partial), stories.told(until, List.of()));
                });
    }

    private List<String> partial(Coverage told, Collection<Story> stories) {
        List<String> partial = new ArrayList<>();
        if (!told.whole() || told.runs() >= mostRuns) {
            partial.add("the history has only the newest %,d run events".formatted(told.runs()));
        }
        long known =
                stories.stream().mapToLong(story -> Totals.of(story).skipped()).sum();
        long single = stories.stream().mapToLong(story -> story.skips().size()).sum();
        if (single < known) {
            partial.add("of %,d skips, the history has details for only the newest %,d".formatted(known, single));
        }
        return partial;
    }
}
