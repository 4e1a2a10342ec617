package io.github.indexercoordinator.config.yaml;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.Parser;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

/** Parses YAML into nodes. Errors never quote the text, which may contain passwords. */
public final class YamlParser {
    private static final Pattern QUOTES_A_VALUE =
            Pattern.compile("(?i)\\b(alias|anchor|tag)|cannot start any token|block scalar");
    /** The library's default of 50 is too low for many jobs that share one anchor. */
    private static final int MAX_ALIASES = 10_000;

    /** Pasting from a web page leaves no-break spaces in indentation and after keys, where YAML reads them as text. */
    private static final Pattern NO_BREAK_SPACE = Pattern.compile("(?m)^ *(?:- *|[\\w.-]+:)?\\xA0");

    private static final String USE_BLOCK =
            ". A shell line needs no quotes or escapes in a | block: write \"command: |\", and the line indented below it";

    private YamlParser() {}

    private record CountingParser(Parser parser, Runnable beforeNode) implements Parser {
        @Override
        public boolean checkEvent(Event.ID choice) {
            return parser.checkEvent(choice);
        }

        @Override
        public Event peekEvent() {
            return parser.peekEvent();
        }

        @Override
        public Event getEvent() {
            Event event = parser.getEvent();
            if (event instanceof NodeEvent) {
                beforeNode.run();
            }
            return event;
        }
    }

    /** Parses the text and returns its root node, which is a YAML null scalar if the text is empty. */
    public static Node parse(String text, Place file) throws InvalidValueException {
        return parse(text, file, () -> {});
    }

    /**
     * Like {@link #parse(String, Place)}, with a limit on the size.
     *
     * @param beforeNode called for each key, value, list and map; it may throw to limit their number
     */
    public static Node parse(String text, Place file, Runnable beforeNode) throws InvalidValueException {
        try {
            return compose(SeparatorTabs.replace(text), file, beforeNode);
        } catch (MarkedYAMLException e) {
            rejectPasteArtifacts(text, file);
            Place place = place(file, e.getProblemMark());
            boolean inCommand = text.lines()
                    .skip(Math.max(0, place.line() - 1))
                    .limit(1)
                    .anyMatch(line -> line.contains("command:"));
            throw new InvalidValueException(place, "invalid YAML: " + explain(e) + (inCommand ? USE_BLOCK : ""));
        } catch (ReaderException e) {
            throw new InvalidValueException(
                    lineAt(file, text, Math.max(0, text.indexOf(e.getCodePoint()))),
                    "invalid YAML: remove the control character U+%04X".formatted(e.getCodePoint()));
        } catch (NumberFormatException quotesTheText) {
            throw new InvalidValueException(
                    file, "invalid YAML: a \\U escape sequence is out of range; use single quotes");
        } catch (YAMLException e) {
            throw new InvalidValueException(file, "invalid YAML: too many aliases or levels of nesting");
        }
    }

    /** Whether two texts differ at most in comments and layout. Builds no nodes, so it needs little memory. */
    public static boolean isSameExceptForComments(String valid, String other) {
        if (valid.equals(other)) {
            return true;
        }
        try {
            Parser first = new ParserImpl(new StreamReader(SeparatorTabs.replace(valid)), new LoaderOptions());
            Parser second = new ParserImpl(new StreamReader(SeparatorTabs.replace(other)), new LoaderOptions());
            while (first.peekEvent() != null) {
                if (!first.getEvent().equals(second.getEvent())) {
                    return false;
                }
            }
            return true;
        } catch (YAMLException | NumberFormatException invalid) {
            return false;
        }
    }

    private static void rejectPasteArtifacts(String text, Place file) throws InvalidValueException {
        Matcher space = NO_BREAK_SPACE.matcher(text);
        if (space.find()) {
            throw new InvalidValueException(
                    lineAt(file, text, space.start()),
                    "invalid YAML: replace the no-break space (U+00A0) with a space");
        }
        if (text.startsWith("```")) {
            throw new InvalidValueException(file.atLine(1), "invalid YAML: remove the Markdown ``` lines");
        }
    }

    private static Place lineAt(Place file, String text, int index) {
        return file.atLine(text.substring(0, index).split("\n", -1).length);
    }

    public static Place place(Place file, @Nullable Mark mark) {
        return mark == null ? file : file.atLine(mark.getLine() + 1);
    }

    private static Node compose(String text, Place file, Runnable beforeNode) throws InvalidValueException {
        LoaderOptions options = new LoaderOptions();
        options.setMaxAliasesForCollections(MAX_ALIASES);
        Node root = new ScalarNode(Tag.NULL, "", null, null, ScalarStyle.PLAIN);
        Composer composer = new Composer(
                new CountingParser(new ParserImpl(new StreamReader(text), options), beforeNode),
                new Resolver(),
                options);
        while (composer.checkNode()) {
            Node document = composer.getNode();
            if (YamlValues.isNull(root)) {
                root = document;
            } else if (!YamlValues.isNull(document)) {
                throw new InvalidValueException(
                        place(file, document.getStartMark()),
                        "the file must contain one YAML document; remove the --- above this line");
            }
        }
        return root;
    }

    private static String explain(MarkedYAMLException e) {
        String problem = String.valueOf(e.getProblem());
        if (problem.contains("(TAB)")) {
            return "indent with spaces, not tabs";
        }
        if (problem.contains("undefined alias")) {
            return "this alias has no anchor above it; a value that starts with * needs quotes";
        }
        if (QUOTES_A_VALUE.matcher(e.getContext() + " " + problem).find()) {
            return "a value that starts with one of * @ & ! % ` > | [ { needs quotes, as in \"*/5 * * * *\"";
        }
        if (problem.contains("escape")) {
            return "a backslash in double quotes starts an escape sequence; use single quotes";
        }
        if (problem.contains("mapping values are not allowed")) {
            return "check the indentation, and put quotes around a value that contains \": \"";
        }
        if (problem.equals("expected <block end>, but found '<scalar>'")) {
            return "text follows the end of a value; check the indentation, or quote the whole value, as in"
                    + " '\"$PHP\" feed.php'";
        }
        if (problem.endsWith("but got {")) {
            return "inside brackets or braces, a value that contains { or ${ needs quotes";
        }
        if (problem.matches("expected ',' or .*, but got [?:\\[]")) {
            return "inside brackets or braces, a value that contains " + problem.charAt(problem.length() - 1)
                    + " needs quotes, as in [curl, \"http://host/path?a=1\"]";
        }
        Mark start = e.getContextMark();
        return problem.replaceFirst("(?s),? but found (?!'<).*", "")
                + (start == null ? "" : " (" + e.getContext() + " that starts on line " + (start.getLine() + 1) + ")");
    }
}
