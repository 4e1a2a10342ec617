package io.github.indexercoordinator.config.command;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds where a shell would expand a line. Unlike {@link ShellScanner}, it looks inside words, command substitutions
 * and here-documents.
 */
public final class ShellExpansions {
    private static final Pattern SINGLE_QUOTED = Pattern.compile("(?s)'[^']*+'?|\\$'(?:[^'\\\\]++|\\\\.)*+'?");
    private static final Pattern HERE_DOCUMENT =
            Pattern.compile("<<(-?)[ \\t]*+((?:'[^']*+'|\"[^\"]*+\"|[^\\s;&|()<>'\"`]++)++)");
    private static final Pattern CASE = Pattern.compile("case\\s++\\S++\\s++in\\s");
    private static final String SEPARATORS = " \t\n;&|()<>";
    private static final char NO_CLOSER = '\0';

    /** Limits the recursion. Text that is nested more deeply counts as not expanded. */
    private static final int MAX_DEPTH = 30;

    /** How the shell treats a reference to a variable. */
    public enum Quoting {
        /** Expanded, and split into words. */
        UNQUOTED,
        /** Expanded as one piece, in double quotes, a here-document or arithmetic. */
        QUOTED,
        /** Not expanded: in single quotes, after a backslash, or in a here-document with a quoted delimiter. */
        LITERAL,
        COMMENT
    }

    /** The whole line, or the commands inside a substitution. */
    record Script(int start, String text) {}

    private record HereDocument(String delimiter, boolean stripsTabs, boolean expands) {}

    private final String line;
    private final Map<Integer, Quoting> references = new HashMap<>();
    private final List<Script> scripts = new ArrayList<>();
    private final Deque<HereDocument> hereDocuments = new ArrayDeque<>();
    private int at;
    private int depth;

    private ShellExpansions(String line) {
        this.line = line;
    }

    static ShellExpansions of(String line) {
        ShellExpansions expansions = new ShellExpansions(line);
        expansions.readScript(NO_CLOSER);
        return expansions;
    }

    /** The quoting of the reference whose dollar sign is at this index. */
    Quoting quotingAt(int index) {
        return references.getOrDefault(index, Quoting.LITERAL);
    }

    List<Script> scripts() {
        return scripts;
    }

    private void readScript(char closer) {
        int start = at;
        int parentheses = 0;
        int cases = 0;
        boolean startsWord = true;
        while (at < line.length()) {
            char current = line.charAt(at);
            // A pattern of a case statement ends with a parenthesis that closes nothing.
            if (current == closer && (closer == '`' || parentheses + cases == 0)) {
                break;
            }
            if (current == '(') {
                parentheses++;
            } else if (current == ')') {
                parentheses = Math.max(0, parentheses - 1);
            } else if (startsWord && here(CASE).lookingAt()) {
                cases++;
            } else if (startsWord && line.startsWith("esac", at)) {
                cases = Math.max(0, cases - 1);
            }
            boolean continuesLine = line.startsWith("\\\n", at);
            if (current == '#' && startsWord) {
                readComment(closer);
            } else {
                readInScript();
            }
            startsWord = continuesLine ? startsWord : SEPARATORS.indexOf(current) >= 0;
        }
        scripts.add(new Script(start, line.substring(start, Math.min(at, line.length()))));
        at++;
    }

    private void readComment(char closer) {
        for (; at < line.length() && line.charAt(at) != '\n' && !(closer == '`' && line.charAt(at) == '`'); at++) {
            if (line.startsWith("${", at)) {
                references.put(at, Quoting.COMMENT);
            }
        }
    }

    private void readInScript() {
        Matcher document = here(HERE_DOCUMENT);
        if (line.startsWith("<<<", at)) {
            at += 3;
        } else if (document.lookingAt()) {
            String delimiter = document.group(2).replaceAll("['\"\\\\]", "");
            hereDocuments.add(
                    new HereDocument(delimiter, !document.group(1).isEmpty(), delimiter.equals(document.group(2))));
            at = document.end();
        } else if (line.charAt(at) == '\n') {
            at++;
            List<HereDocument> due = List.copyOf(hereDocuments);
            hereDocuments.clear();
            due.forEach(this::readHereDocument);
        } else {
            readInWord(Quoting.UNQUOTED);
        }
    }

    private void readHereDocument(HereDocument document) {
        while (at < line.length()) {
            int end = line.indexOf('\n', at) < 0 ? line.length() : line.indexOf('\n', at);
            String text = line.substring(at, end);
            boolean isLast =
                    (document.stripsTabs() ? text.replaceFirst("^\t+", "") : text).equals(document.delimiter());
            if (isLast || !document.expands()) {
                at = end + 1;
            } else {
                readUntil("\n", () -> readExpansion(Quoting.QUOTED));
            }
            if (isLast) {
                return;
            }
        }
    }

    private void readInWord(Quoting quoting) {
        Matcher literal = here(SINGLE_QUOTED);
        if (quoting == Quoting.UNQUOTED && literal.lookingAt()) {
            at = literal.end();
        } else if (line.charAt(at) == '"') {
            readNested("\"", () -> readUntil("\"", () -> readExpansion(Quoting.QUOTED)));
        } else {
            readExpansion(quoting);
        }
    }

    /** Reads the expansion or escape that starts here, or else one character. */
    private void readExpansion(Quoting quoting) {
        if (line.startsWith("$((", at)) {
            readNested("$(", this::readArithmetic);
        } else if (line.startsWith("$(", at)) {
            readNested("$(", () -> readScript(')'));
        } else if (line.startsWith("`", at)) {
            readNested("`", () -> readScript('`'));
        } else if (line.startsWith("${", at)) {
            references.put(at, quoting);
            readNested("${", () -> readUntil("}", () -> readInWord(quoting)));
        } else {
            at += line.startsWith("\\", at) || line.startsWith("$$", at) ? 2 : 1;
        }
    }

    private void readArithmetic() {
        readUntil(")", () -> {
            if (line.charAt(at) == '(') {
                readNested("(", this::readArithmetic);
            } else {
                readInWord(Quoting.QUOTED);
            }
        });
    }

    private void readNested(String opener, Runnable content) {
        at = depth < MAX_DEPTH ? at + opener.length() : line.length();
        depth++;
        content.run();
        depth--;
    }

    private void readUntil(String closer, Runnable part) {
        while (at < line.length() && !line.startsWith(closer, at)) {
            part.run();
        }
        at++;
    }

    private Matcher here(Pattern pattern) {
        return pattern.matcher(line).region(at, line.length());
    }
}
