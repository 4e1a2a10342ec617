package io.github.indexercoordinator.magento.plan;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Which indexers a command has not built, as Magento's states show; whatever it has said of them. */
final class Unbuilt {
    private Unbuilt() {}

    /**
     * Looks at all that it had to build. What it was given by name must be valid and have changed; what was built with that need only be
     * valid, for Magento marks an index that two indexers share without a change.
     *
     * @param named what it was to build
     * @param more what Magento builds with it
     * @param before the states before the command was started, of an earlier second
     * @param after the states now; empty: nobody can say
     */
    static Set<String> of(
            Set<String> named,
            Set<String> more,
            Map<String, IndexerState> before,
            Optional<Map<String, IndexerState>> after) {
        Set<String> unbuilt = new LinkedHashSet<>(named);
        unbuilt.addAll(more);
        unbuilt.removeIf(id -> {
            @Nullable IndexerState now = after.orElse(Map.of()).get(id);
            return now == null || (now.valid() && !(named.contains(id) && now.equals(before.get(id))));
        });
        return unbuilt;
    }
}
