package io.github.indexercoordinator.magento.plan;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the indexers that a command did not build, from Magento's states rather than the command's output. */
final class UnbuiltIndexers {
    private UnbuiltIndexers() {}

    /**
     * Returns the indexers that were not built. A named indexer counts as built if its state is valid and has changed.
     * An implied indexer only needs to be valid, because Magento may leave its state unchanged if it shares its index
     * with another indexer. An indexer whose current state is unknown counts as built.
     *
     * @param named the indexers in the command's arguments
     * @param implied the indexers that Magento builds along with them
     * @param before the states from an earlier second than the command's start
     * @param after the current states; empty if they are unknown
     */
    static Set<String> of(
            Set<String> named,
            Set<String> implied,
            Map<String, IndexerState> before,
            Optional<Map<String, IndexerState>> after) {
        Set<String> unbuilt = new LinkedHashSet<>(named);
        unbuilt.addAll(implied);
        unbuilt.removeIf(id -> {
            @Nullable IndexerState now = after.orElse(Map.of()).get(id);
            return now == null || (now.valid() && !(named.contains(id) && now.equals(before.get(id))));
        });
        return unbuilt;
    }
}
