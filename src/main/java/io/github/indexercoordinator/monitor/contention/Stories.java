package io.github.indexercoordinator.monitor.contention;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.LockLost;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.PreviousRun;
import io.github.indexercoordinator.event.CoordinatorEvent.Queued;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.CoordinatorEvent.Skipped;
import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.event.PublishedEvent;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.monitor.contention.Story.Begin;
import io.github.indexercoordinator.monitor.contention.Story.End;
import io.github.indexercoordinator.monitor.contention.Story.Loss;
import io.github.indexercoordinator.monitor.contention.Story.Skip;
import io.github.indexercoordinator.monitor.contention.Story.Wait;
import io.github.indexercoordinator.monitor.history.SkipCount;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Sorts events into the stories of some indexers. What cannot be understood, and what lies before the time looked at, is passed over.
 * Not thread-safe.
 */
final class Stories implements Consumer<JsonObject> {
    private static final int NEWEST_SKIPS = 10;
    private static final int NEWEST_RUNS = 20;
    /** Of all indexers together: an event takes about 3 kB of memory. */
    private static final int MOST_RUNS = 4_000;

    /** With times far from here one cannot reckon; anybody may write them into the history. */
    private static final Duration LONGEST = Duration.ofDays(400);

    private final Instant since;
    private final Map<String, Notes> notes;
    private final int newestRuns;
    // Thousands of skips have the same few names in them.
    private final Map<String, String> words = new HashMap<>();
    private final Map<RunOutcome, RunOutcome> outcomes = new HashMap<>();

    Stories(Collection<String> indexers, Instant since) {
        this.since = since;
        newestRuns = Math.min(NEWEST_RUNS, Math.max(5, MOST_RUNS / Math.max(1, indexers.size())));
        notes = indexers.stream().collect(Collectors.toMap(Function.identity(), indexer -> new Notes()));
    }

    private static final class Notes {
        private final List<Begin> begins = new ArrayList<>();
        private final List<End> ends = new ArrayList<>();
        private final List<Loss> losses = new ArrayList<>();
        private final List<Wait> waits = new ArrayList<>();
        private final List<Skip> skips = new ArrayList<>();
        private final List<JsonObject> newestRuns = new ArrayList<>();
        private final List<JsonObject> newestSkips = new ArrayList<>();
    }

    @Override
    public void accept(JsonObject event) {
        Notes of = event.getValue("indexer") instanceof String indexer ? notes.get(indexer) : null;
        if (of != null) {
            EventReader.read(event).ifPresent(published -> note(of, published));
        }
    }

    private void note(Notes of, PublishedEvent published) {
        CoordinatorEvent event = published.event();
        Instant at = event.at();
        if (at.isBefore(since) || at.isAfter(since.plus(LONGEST))) {
            return;
        }
        String node = word(published.node());
        if (event instanceof LockWon won) {
            if (won.run().kind().countsAsResult()) {
                of.begins.add(begin(node, won));
            }
            keep(published.json(), of.newestRuns, 2 * newestRuns);
        } else if (event instanceof Released released) {
            if (released.run().kind().countsAsResult()) {
                of.ends.add(new End(
                        at,
                        released.run().runId(),
                        outcomes.computeIfAbsent(released.outcome(), same -> same),
                        released.duration()));
            }
            keep(published.json(), of.newestRuns, 2 * newestRuns);
        } else if (event instanceof LockLost) {
            of.losses.add(new Loss(at, node));
        } else if (event instanceof Queued) {
            of.waits.add(new Wait(at, node));
        } else if (event instanceof Skipped skipped) {
            of.skips.add(skip(node, skipped));
            keep(published.json(), of.newestSkips, NEWEST_SKIPS);
        }
    }

    private static void keep(JsonObject event, List<JsonObject> newest, int most) {
        if (newest.size() < most) {
            newest.add(event);
        }
    }

    private Begin begin(String node, LockWon won) {
        return new Begin(
                won.at(),
                node,
                word(won.reason()),
                won.run().runId(),
                won.run().triggerId(),
                won.previous().flatMap(PreviousRun::node).map(this::word),
                won.previous().map(PreviousRun::runId));
    }

    private Skip skip(String node, Skipped skipped) {
        return new Skip(
                skipped.at(),
                node,
                skipped.reason(),
                skipped.holder().map(this::word),
                skipped.holderOwner()
                        .map(owner -> OwnerToken.revoked(owner) ? OwnerToken.REVOKED : OwnerToken.runId(owner)),
                skipped.triggerId(),
                skipped.intoRun());
    }

    private String word(String text) {
        return words.computeIfAbsent(text, same -> same);
    }

    /** The stories by indexer, up to a moment. */
    Map<String, Story> told(Instant until, List<SkipCount> counted) {
        Map<String, List<SkipCount>> counts = counted.stream().collect(Collectors.groupingBy(SkipCount::indexer));
        return notes.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey,
                        entry -> story(
                                entry.getKey(),
                                entry.getValue(),
                                until,
                                counts.getOrDefault(entry.getKey(), List.of()))));
    }

    private Story story(String indexer, Notes of, Instant until, List<SkipCount> counts) {
        return new Story(
                indexer,
                since,
                until,
                inOrder(of.begins, Begin::at),
                inOrder(of.ends, End::at),
                inOrder(of.losses, Loss::at),
                inOrder(of.waits, Wait::at),
                inOrder(of.skips, Skip::at),
                counts,
                of.newestRuns,
                of.newestSkips);
    }

    private static <T> List<T> inOrder(List<T> events, Function<T, Instant> at) {
        return events.stream().sorted(Comparator.comparing(at)).toList();
    }
}
