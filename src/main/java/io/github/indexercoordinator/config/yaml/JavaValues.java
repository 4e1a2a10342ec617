package io.github.indexercoordinator.config.yaml;

import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Converts Java values to the YAML nodes that {@link YamlParser} would produce for them. Every scalar is literal text.
 */
public final class JavaValues {
    private static final Mark START = new Mark("", 0, 0, 0, new int[0], 0);

    private JavaValues() {}

    /**
     * Builds a document that has one value, under these nested keys.
     *
     * @throws IllegalArgumentException if the value is or contains null or an unsupported type
     */
    public static Node at(List<String> keys, Object value) {
        return keys.isEmpty()
                ? node(value)
                : mapping(List.of(new NodeTuple(node(keys.get(0)), at(keys.subList(1, keys.size()), value))));
    }

    private static Node node(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            return mapping(map.entrySet().stream()
                    .map(entry -> new NodeTuple(node(entry.getKey()), node(entry.getValue())))
                    .toList());
        }
        if (value instanceof Collection<?> items) {
            List<Node> nodes = items.stream().map(JavaValues::node).toList();
            return new SequenceNode(Tag.SEQ, true, nodes, START, START, FlowStyle.FLOW);
        }
        return new ScalarNode(Tag.STR, text(value), START, START, ScalarStyle.DOUBLE_QUOTED);
    }

    private static Node mapping(List<NodeTuple> entries) {
        return new MappingNode(Tag.MAP, true, entries, START, START, FlowStyle.FLOW);
    }

    private static String text(@Nullable Object value) {
        if (value instanceof Duration duration) {
            return duration.toMillisPart() == 0 ? duration.toSeconds() + "s" : duration.toMillis() + "ms";
        }
        if (value instanceof CharSequence
                || value instanceof Number
                || value instanceof Boolean
                || value instanceof Path
                || value instanceof ZoneId) {
            return value.toString();
        }
        throw new IllegalArgumentException(
                "a setting must be a String, Number, Boolean, Duration, Path, ZoneId, Collection or Map, not "
                        + (value == null ? "null" : value.getClass().getTypeName()));
    }
}
