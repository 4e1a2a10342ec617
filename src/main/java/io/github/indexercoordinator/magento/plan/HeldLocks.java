package io.github.indexercoordinator.magento.plan;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Magento's application locks that are held at one time, by any process. A held lock shows that a {@code working} mark
 * is not a leftover.
 *
 * @param indexes the {@code INDEXER} locks, by indexer
 * @param views the {@code MVIEW} locks, by indexer
 */
public record HeldLocks(Map<String, Lock> indexes, Map<String, Lock> views) {
    public static final HeldLocks NONE = new HeldLocks(Map.of(), Map.of());

    /** One held lock. The session is empty if the lock provider is not MySQL. */
    public record Lock(String indexer, OptionalLong session) {
        /** Describes the holder, for example as {@code another process (MySQL session 812)}. */
        public String holder() {
            if (session.isEmpty()) {
                return "another process";
            }
            return "another process (MySQL session " + session.getAsLong() + ")";
        }
    }

    /** The held {@code INDEXER} locks of these indexers, in the order of the argument. */
    public List<Lock> among(Collection<String> indexers) {
        return indexers.stream().filter(indexes::containsKey).map(indexes::get).toList();
    }
}
