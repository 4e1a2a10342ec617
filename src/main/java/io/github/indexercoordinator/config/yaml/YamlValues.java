package io.github.indexercoordinator.config.yaml;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Converts YAML nodes to {@link RawValue} values.
 *
 * @param substitution replaces the references to environment variables in a text
 * @param quote makes a text safe to show in an error
 */
public record YamlValues(Place file, ScalarReading<String> substitution, UnaryOperator<String> quote) {
    /** Converts the text of a scalar. */
    @FunctionalInterface
    public interface ScalarReading<T> {
        T read(String text) throws InvalidValueException;
    }

    /** The maximum nesting of a value. It also stops the recursion into an alias that contains itself. */
    private static final int MAX_DEPTH = 3;

    /** Limits the recursion into maps that merge each other. */
    public static final int MAX_MERGED_MAPS = 100;

    private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");

    public RawValue of(Place place, Node node) throws InvalidValueException {
        if (node instanceof SequenceNode sequence) {
            return new RawValue.Items(place, items(sequence));
        }
        if (node instanceof MappingNode mapping) {
            return new RawValue.Entries(place, entries(mapping));
        }
        return new RawValue.Scalar(place, text(node));
    }

    /** A value with nested lists and maps. */
    public RawValue tree(Node node) throws InvalidValueException {
        return tree(node, MAX_DEPTH);
    }

    private RawValue tree(Node node, int depth) throws InvalidValueException {
        Place place = YamlParser.place(file, node.getStartMark());
        if (depth > 0 && node instanceof MappingNode mapping) {
            Map<String, RawValue> entries = new LinkedHashMap<>();
            for (NodeTuple entry : merged(mapping)) {
                putOnce(
                        entries,
                        text(entry.getKeyNode()).toLowerCase(Locale.ROOT),
                        tree(entry.getValueNode(), depth - 1));
            }
            return new RawValue.Mapping(place, entries);
        }
        if (depth > 0
                && node instanceof SequenceNode sequence
                && !sequence.getValue().stream().allMatch(ScalarNode.class::isInstance)) {
            List<RawValue> items = new ArrayList<>();
            for (Node item : sequence.getValue()) {
                items.add(tree(item, depth - 1));
            }
            return new RawValue.Sequence(place, items);
        }
        return of(place, node);
    }

    /** A map's own entries, followed by those that it merges with {@code <<} and that no earlier entry overrides. */
    public List<NodeTuple> merged(MappingNode mapping) throws InvalidValueException {
        List<NodeTuple> entries = new ArrayList<>();
        merge(mapping, entries, new HashSet<>(), new HashSet<>());
        return entries;
    }

    private void merge(MappingNode mapping, List<NodeTuple> entries, Set<String> overridden, Set<Node> visited)
            throws InvalidValueException {
        if (!visited.add(mapping)) {
            return;
        }
        if (visited.size() - 1 > MAX_MERGED_MAPS) {
            throw new InvalidValueException("merges more than " + MAX_MERGED_MAPS
                    + " maps with <<, counting those that they merge; put the shared keys into one map");
        }
        int first = entries.size();
        List<Node> sources = new ArrayList<>();
        for (NodeTuple entry : mapping.getValue()) {
            if (entry.getKeyNode().getTag().equals(Tag.MERGE)) {
                sources.addAll(
                        entry.getValueNode() instanceof SequenceNode list
                                ? list.getValue()
                                : List.of(entry.getValueNode()));
            } else if (!overridden.contains(name(entry))) {
                entries.add(entry);
            }
        }
        entries.subList(first, entries.size()).forEach(entry -> overridden.add(name(entry)));
        for (Node source : sources) {
            if (!(source instanceof MappingNode map)) {
                throw new InvalidValueException(
                        YamlParser.place(file, source.getStartMark()), "<< must refer to a map, as in <<: *name");
            }
            merge(map, entries, overridden, visited);
        }
    }

    private static String name(NodeTuple entry) {
        return entry.getKeyNode() instanceof ScalarNode key ? key.getValue() : "";
    }

    private <T> void putOnce(Map<String, T> entries, String name, T value) throws InvalidValueException {
        if (entries.putIfAbsent(name, value) != null) {
            throw new InvalidValueException(quote.apply(name) + " is given twice");
        }
    }

    public static boolean isNull(Node node) {
        return node instanceof ScalarNode scalar && isPlain(node) && NULLS.contains(scalar.getValue());
    }

    private static boolean isPlain(Node node) {
        return node instanceof ScalarNode scalar && scalar.getScalarStyle() == ScalarStyle.PLAIN;
    }

    private List<String> items(SequenceNode sequence) throws InvalidValueException {
        List<String> items = new ArrayList<>();
        for (Node item : sequence.getValue()) {
            items.add(text(item));
        }
        return List.copyOf(items);
    }

    private Map<String, String> entries(MappingNode mapping) throws InvalidValueException {
        Map<String, String> entries = new LinkedHashMap<>();
        for (NodeTuple entry : merged(mapping)) {
            putOnce(entries, text(entry.getKeyNode()), text(entry.getValueNode()));
        }
        return entries;
    }

    private String text(Node node) throws InvalidValueException {
        if (!(node instanceof ScalarNode scalar)) {
            int line = node.getStartMark().getLine() + 1;
            throw new InvalidValueException("has a nested list or map on line " + line
                    + "; put quotes around text that contains brackets, braces or \": \"");
        }
        if (isNull(node) && node.getAnchor() != null) {
            throw new InvalidValueException("a value that starts with & needs quotes");
        }
        if (isNull(node)) {
            throw new InvalidValueException("has no value; write one (\"\" for an empty string) or remove the key");
        }
        if (!node.getTag().startsWith("tag:yaml.org,2002:")
                || node.getTag().getValue().endsWith(":binary")) {
            throw new InvalidValueException(
                    "tags such as !name are not supported; a value that starts with ! needs quotes");
        }
        return substitution.read(scalar.getValue());
    }
}
