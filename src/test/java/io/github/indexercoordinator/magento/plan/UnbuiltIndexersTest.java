package io.github.indexercoordinator.magento.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class UnbuiltIndexersTest {
    private static final IndexerState EARLIER = new IndexerState("valid", "2026-11-30 09:00:00");
    private static final IndexerState LATER = new IndexerState("valid", "2026-11-30 10:00:05");

    /** Returns the indexers that count as unbuilt after a reindex of price, which also rebuilds search. */
    private static Set<String> unbuilt(IndexerState price, IndexerState search) {
        return UnbuiltIndexers.of(
                Set.of("price"),
                Set.of("search"),
                Map.of("price", EARLIER, "search", EARLIER),
                Optional.of(Map.of("price", price, "search", search)));
    }

    @Test
    void requestedIndexerIsUnbuiltIfItsStateIsUnchanged() {
        assertEquals(Set.of(), unbuilt(LATER, LATER));
        assertEquals(Set.of("price"), unbuilt(EARLIER, LATER));
    }

    @Test
    void stateChangeCountsAsABuildEvenIfItsTimeIsEarlier() {
        assertEquals(Set.of(), unbuilt(new IndexerState("valid", "2026-11-30 08:59:00"), LATER));
    }

    @Test
    void unchangedValidDependentDoesNotCountAsUnbuilt() {
        assertEquals(Set.of(), unbuilt(LATER, EARLIER));
    }

    @Test
    void workingOrInvalidIndexerCountsAsUnbuilt() {
        assertEquals(Set.of("search"), unbuilt(LATER, new IndexerState("working", "2026-11-30 10:00:04")));
        assertEquals(Set.of("price"), unbuilt(new IndexerState("invalid", "2026-11-30 10:00:05"), LATER));
    }

    @Test
    void indexerWithAnUnknownStateDoesNotCountAsUnbuilt() {
        assertEquals(Set.of(), UnbuiltIndexers.of(Set.of("price"), Set.of(), Map.of(), Optional.empty()));
        assertEquals(Set.of(), UnbuiltIndexers.of(Set.of("gone"), Set.of(), Map.of(), Optional.of(Map.of())));
    }
}
