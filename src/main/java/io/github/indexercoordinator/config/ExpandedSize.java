package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.yaml.InvalidValueException;
import io.github.indexercoordinator.config.yaml.Place;
import io.github.indexercoordinator.config.yaml.YamlParser;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Estimates the heap that a node needs for a configuration, and rejects a file that needs too much before anything is
 * built from it. Aliases, merge keys, {@code defaults} and variables let a small file expand to gigabytes.
 *
 * <p>The costs include room for a reload, which loads a second configuration beside the active one. One instance counts
 * all files of one load. Not thread-safe.
 */
final class ExpandedSize {
    /** The heap that the launcher gives to a node. It gives half of that to a command. */
    private static final long NODE_HEAP = 256L << 20;

    private static final int JOB_BYTES = 88_000;
    /** The cost of a key, a value or a reference to a variable, without its characters. */
    private static final int VALUE_BYTES = 400;
    /** A text is copied for display, for the hash and for masking. */
    private static final int CHARACTER_BYTES = 20;

    /** The parser keeps every key and value of a file, even an unused one. This leaves it a tenth of the heap. */
    private static final int HEAP_PER_PARSED_VALUE = 2_000;

    /** No setting is nested deeper, so the reader does not descend further. */
    private static final int MAX_DEPTH = 5;

    private static final int MAX_JOB_NAME = 64;
    private static final Pattern REPLACED = Pattern.compile("\\$\\{(\\w++)|\\{indexer}");

    private final long heap;
    private final Map<String, String> environment;
    private long bytes;
    private long parsedValues;
    /** The cost of the defaults that the jobs of every file inherit. */
    private long inheritedByAll;

    private boolean exceeded;

    private static final class Exceeded extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** @param heap the size of the heap in bytes */
    ExpandedSize(long heap, Map<String, String> environment) {
        this.heap = heap;
        this.environment = environment;
        environment.forEach((name, value) -> {
            if (name.startsWith(Schema.VARIABLE_PREFIX + "DEFAULTS_")) {
                inheritedByAll += (long) CHARACTER_BYTES * value.length();
            }
        });
    }

    /**
     * The limit of this process. A command runs no jobs and never reloads, so half of a node's heap is enough for it.
     * With the launcher's heaps, or with one larger {@code -Xmx} for both, commands thus accept the same files as nodes.
     */
    static ExpandedSize ofProcess(Purpose purpose, Map<String, String> environment) {
        long heap = Runtime.getRuntime().maxMemory();
        boolean isDoubled = purpose != Purpose.NODE && heap < NODE_HEAP * 3 / 4;
        return new ExpandedSize(isDoubled ? Math.min(2 * heap, NODE_HEAP) : heap, environment);
    }

    /** Whether a file was rejected, so that no further file fits. */
    boolean isExceeded() {
        return exceeded;
    }

    /** Parses and counts the main file, which must come first. */
    Node parseMain(String text, Place file) throws InvalidValueException {
        return parse(text, file, /* isMain= */ true);
    }

    /** Parses and counts an included file. */
    Node parseIncluded(String text, Place file) throws InvalidValueException {
        return parse(text, file, /* isMain= */ false);
    }

    private Node parse(String text, Place file, boolean isMain) throws InvalidValueException {
        try {
            Node root = YamlParser.parse(text, file, this::addParsedValue);
            long inherited = inheritedByAll;
            long jobs = 0;
            for (NodeTuple section : entries(root)) {
                String name = section.getKeyNode() instanceof ScalarNode key ? key.getValue() : "";
                long before = bytes;
                if (!name.startsWith("x-")) {
                    add(section.getValueNode(), MAX_DEPTH);
                }
                if (name.equalsIgnoreCase(Schema.DEFAULTS)) {
                    inherited += bytes - before;
                } else if (name.equalsIgnoreCase(Schema.JOBS) || name.equalsIgnoreCase(Schema.INDEXERS)) {
                    jobs += entries(section.getValueNode()).size();
                }
            }
            add(jobs * (JOB_BYTES + inherited));
            if (isMain) {
                inheritedByAll = inherited;
            }
            return root;
        } catch (Exceeded tooLarge) {
            exceeded = true;
            throw new InvalidValueException(message());
        }
    }

    private void add(Node node, int depth) {
        add(VALUE_BYTES);
        if (node instanceof ScalarNode scalar) {
            addText(scalar.getValue());
        } else if (depth > 0 && node instanceof SequenceNode list) {
            list.getValue().forEach(item -> add(item, depth - 1));
        } else if (depth > 0) {
            for (NodeTuple entry : entries(node)) {
                add(entry.getKeyNode(), 0);
                add(entry.getValueNode(), depth - 1);
            }
        }
    }

    private void addText(String text) {
        add((long) CHARACTER_BYTES * text.length());
        for (Matcher replaced = REPLACED.matcher(text); replaced.find(); ) {
            String variable = replaced.group(1);
            int length = variable == null
                    ? MAX_JOB_NAME
                    : environment.getOrDefault(variable, "").length();
            add(VALUE_BYTES + (long) CHARACTER_BYTES * length);
        }
    }

    /** A map's own and merged entries, including overridden ones. Empty if the node is no map. */
    private List<NodeTuple> entries(Node node) {
        List<NodeTuple> entries = new ArrayList<>();
        Set<Node> visited = new HashSet<>();
        Deque<Node> open = new ArrayDeque<>(List.of(node));
        while (!open.isEmpty()) {
            if (!(open.pop() instanceof MappingNode map) || !visited.add(map)) {
                continue;
            }
            for (NodeTuple entry : map.getValue()) {
                Node value = entry.getValueNode();
                if (entry.getKeyNode().getTag().equals(Tag.MERGE)) {
                    List<Node> sources = value instanceof SequenceNode list ? list.getValue() : List.of(value);
                    add((long) VALUE_BYTES * Math.max(1, sources.size()));
                    open.addAll(sources);
                } else {
                    entries.add(entry);
                }
            }
        }
        return entries;
    }

    private void add(long cost) {
        bytes += cost;
        if (bytes > limit()) {
            throw new Exceeded();
        }
    }

    private void addParsedValue() {
        parsedValues++;
        if (parsedValues > heap / HEAP_PER_PARSED_VALUE) {
            throw new Exceeded();
        }
    }

    private long limit() {
        return heap / 4 * 3;
    }

    private String message() {
        // The JVM reports a little less than its -Xmx, so this rounds up.
        long largerMegabytes = 4 * Long.highestOneBit(Math.max(1, (heap - 1) >> 20));
        return String.format(
                Locale.ROOT,
                "makes the configuration too large for the Java heap, which has room for about %,d small jobs;"
                        + " aliases, merge keys, defaults and variables count again for each job that uses them."
                        + " Reduce the jobs or their settings, or raise -Xmx for both nodes and commands, as with"
                        + " JAVA_OPTS=-Xmx%dm",
                limit() / (JOB_BYTES + 15 * VALUE_BYTES) / 10 * 10,
                largerMegabytes);
    }
}
