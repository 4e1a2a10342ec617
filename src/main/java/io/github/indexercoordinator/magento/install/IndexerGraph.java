package io.github.indexercoordinator.magento.install;

import io.github.indexercoordinator.config.StandardIndexers;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The dependencies and shared indexes that modules declare for their indexers. {@code indexer:reindex X} rebuilds X,
 * all of its direct and indirect dependents, and those of its own dependencies that are invalid at that moment.
 */
public final class IndexerGraph {
    /**
     * The catalog's group. The shipped configuration uses the same name, so that nodes take the same lock whether or
     * not they discover their groups.
     */
    static final String CATALOG = StandardIndexers.CATALOG_GROUP;

    private static final Set<String> OF_CATALOG = Set.of(
            "catalog_category_product",
            "catalog_product_category",
            "catalog_product_price",
            "cataloginventory_stock",
            "catalogrule_product",
            "catalogrule_rule",
            "catalogsearch_fulltext",
            "inventory");

    private final Map<String, Set<String>> needs = new TreeMap<>();
    private final Map<String, String> sharedIndexes = new TreeMap<>();

    private final Map<String, String> views = new TreeMap<>();

    void declareView(String id, String view) {
        views.put(id, view);
    }

    /** The view id of each indexer. */
    public Map<String, String> views() {
        return views;
    }

    /** Adds a module's declaration of an indexer. The dependencies of several declarations accumulate. */
    void declare(String id, Optional<String> sharedIndex, Collection<String> needed) {
        needs.computeIfAbsent(id, it -> new TreeSet<>()).addAll(needed);
        sharedIndex.ifPresent(index -> sharedIndexes.put(id, index));
    }

    /** The ids of all declared indexers. */
    public Set<String> ids() {
        return needs.keySet();
    }

    /**
     * The indexers that a reindex of this one always rebuilds, starting with itself. These are its direct and indirect
     * dependents, and every indexer that shares an index with it or with one of them.
     */
    public List<String> reindexes(String id) {
        Set<String> others = new TreeSet<>(closure(id, this::dependents));
        List.copyOf(others).forEach(one -> others.addAll(sharing(one)));
        others.remove(id);
        return Stream.concat(Stream.of(id), others.stream()).toList();
    }

    /**
     * Maps indexers to their groups. A group contains the indexers that are connected, in either direction, by
     * dependencies or shared indexes, because one command could rebuild them together. An indexer without such a
     * connection has no group, unless it belongs to the catalog.
     *
     * <p>A group is named after its first member in alphabetical order. The catalog's group is the exception: its name
     * stays the same when a module adds members, so that nodes before and after a deployment exclude each other.
     */
    Map<String, String> groups() {
        Map<String, String> groups = new LinkedHashMap<>();
        for (String id : ids()) {
            Set<String> members = closure(id, this::neighbours);
            if (members.stream().anyMatch(OF_CATALOG::contains)) {
                groups.put(id, CATALOG);
            } else if (members.size() > 1) {
                groups.put(id, members.iterator().next());
            }
        }
        return groups;
    }

    private Set<String> neighbours(String id) {
        Set<String> neighbours = new TreeSet<>(dependents(id));
        neighbours.addAll(needs.getOrDefault(id, Set.of()));
        neighbours.addAll(sharing(id));
        neighbours.retainAll(ids());
        return neighbours;
    }

    private Set<String> dependents(String id) {
        Set<String> dependents = new TreeSet<>();
        needs.forEach((other, needed) -> {
            if (needed.contains(id)) {
                dependents.add(other);
            }
        });
        return dependents;
    }

    private Set<String> sharing(String id) {
        Set<String> sharing = new TreeSet<>();
        sharedIndexes.forEach((other, index) -> {
            if (index.equals(sharedIndexes.get(id))) {
                sharing.add(other);
            }
        });
        return sharing;
    }

    private static Set<String> closure(String id, Function<String, Set<String>> edges) {
        Set<String> reached = new TreeSet<>(Set.of(id));
        Deque<String> unseen = new ArrayDeque<>(Set.of(id));
        while (!unseen.isEmpty()) {
            edges.apply(unseen.pop()).stream().filter(reached::add).forEach(unseen::push);
        }
        return reached;
    }

    /** The dependencies and shared indexes in a canonical form, so that equal declarations give equal strings. */
    @Override
    public String toString() {
        return needs + " " + sharedIndexes;
    }
}
