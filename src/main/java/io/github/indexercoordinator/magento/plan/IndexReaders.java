package io.github.indexercoordinator.magento.plan;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Finds the indexes that are built from given indexes, including through dependencies that Magento does not declare.
 *
 * @param declared the indexers that Magento rebuilds in a reindex of the given indexer
 */
record IndexReaders(Function<String, List<String>> declared) {
    /** Maps an index to the indexes that it reads without declaring it. {@code Views.php} has the same table. */
    static final Map<String, Set<String>> UNDECLARED_SOURCES = Map.of(
            "catalogrule_product", Set.of("catalog_category_product", "catalog_product_category", "inventory"),
            "catalog_product_attribute", Set.of("catalog_product_category"),
            "catalog_product_price", Set.of("cataloginventory_stock", "inventory", "catalogrule_product"),
            "catalogsearch_fulltext", Set.of("catalog_category_product", "inventory"));

    /** These indexes, and all that are built from them, directly or not. */
    Set<String> of(Collection<String> indexes) {
        Set<String> found = new HashSet<>();
        Deque<String> unvisited = new ArrayDeque<>(indexes);
        while (!unvisited.isEmpty()) {
            String index = unvisited.pop();
            if (found.add(index)) {
                unvisited.addAll(declared.apply(index));
                unvisited.addAll(undeclaredReadersOf(index));
            }
        }
        return found;
    }

    private static List<String> undeclaredReadersOf(String source) {
        return UNDECLARED_SOURCES.entrySet().stream()
                .filter(reader -> reader.getValue().contains(source))
                .map(Map.Entry::getKey)
                .toList();
    }
}
