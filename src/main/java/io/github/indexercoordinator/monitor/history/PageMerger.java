package io.github.indexercoordinator.monitor.history;

import io.github.indexercoordinator.event.EventEntry;
import io.github.indexercoordinator.event.EventId;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Merges the pages that several sources returned for one query. Pure logic. */
final class PageMerger {
    private PageMerger() {}

    /** Merges the pages of Redis servers that each receive every event. */
    static History.Page ofReplicas(History.Query query, List<History.Page> pages, int servers) {
        List<Optional<Instant>> starts =
                pages.stream().map(History.Page::completeSince).toList();
        return merge(query, pages, completeOnMajority(starts, servers));
    }

    /**
     * The time from which a majority of the servers has no gap. Fewer servers are not enough, because an event may have
     * been written to only a majority.
     *
     * @param starts for each server that responded, the time since which it is complete
     */
    static Optional<Instant> completeOnMajority(List<Optional<Instant>> starts, int servers) {
        return starts.stream()
                .flatMap(Optional::stream)
                .sorted()
                .skip(servers / 2)
                .findFirst();
    }

    /**
     * Adds the events of {@code more} that {@code page} lacks. The result counts as complete only after the newest
     * added event, because the page's source has evidently missed events until then.
     */
    static History.Page extend(History.Query query, History.Page page, History.Page more) {
        Set<String> known = page.events().stream().map(EventEntry::identity).collect(Collectors.toSet());
        List<EventEntry> added = more.events().stream()
                .filter(event -> !known.contains(event.identity()))
                .toList();
        if (added.isEmpty()) {
            return page;
        }
        Instant afterGap = Instant.ofEpochMilli(added.get(0).id().epochMillis() + 1);
        History.Page rest = new History.Page(added, more.next(), more.since(), Optional.empty(), Optional.empty());
        return merge(
                query,
                List.of(page, rest),
                page.completeSince().map(start -> start.isAfter(afterGap) ? start : afterGap));
    }

    private static History.Page merge(History.Query query, List<History.Page> pages, Optional<Instant> completeSince) {
        History.Page merged =
                History.Page.of(query, pages.size() == 1 ? pages.get(0).events() : union(pages), completeSince);
        Optional<EventId> next = Stream.concat(pages.stream(), Stream.of(merged))
                .flatMap(page -> page.next().stream())
                .max(Comparator.naturalOrder());
        return new History.Page(merged.events(), next, query.since(), completeSince, Optional.empty());
    }

    /**
     * Removes duplicates across servers. Each server gives an event its own id. The smallest id is kept, so that the
     * next page excludes every copy.
     */
    private static Collection<EventEntry> union(List<History.Page> pages) {
        Map<String, EventEntry> union = new LinkedHashMap<>();
        for (History.Page page : pages) {
            // Equal events in one source, such as two skips in one millisecond, are separate events.
            Map<String, Integer> occurrences = new HashMap<>();
            for (EventEntry event : page.events()) {
                String identity = event.identity();
                union.merge(
                        occurrences.merge(identity, 1, Integer::sum) + " " + identity,
                        event,
                        (one, other) -> one.id().compareTo(other.id()) <= 0 ? one : other);
            }
        }
        return union.values();
    }
}
