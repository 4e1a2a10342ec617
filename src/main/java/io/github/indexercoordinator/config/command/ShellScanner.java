package io.github.indexercoordinator.config.command;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits a shell line into tokens, in linear time. A word includes its quotes and substitutions. */
public final class ShellScanner {
    private static final Pattern REDIRECTION = Pattern.compile("[0-9&]?(<<<|<<-?|>>|[<>][&|>]?)(?!\\()[ \\t]*");
    private static final Pattern OPERATOR = Pattern.compile("&&|\\|[|&]?|;;?|[&()\\n]");

    /**
     * This pattern and {@link #SIMPLE_EXPANSION} are skipped as a whole, because their text can contain an apostrophe
     * that does not open or close a quote.
     */
    private static final Pattern BASH_STRING = Pattern.compile("\\$'(?:[^'\\\\]++|\\\\.)*+'");

    private static final Pattern SIMPLE_EXPANSION = Pattern.compile("\\$\\{[^\"${}]*+}");

    private final String line;
    private final List<Token> tokens = new ArrayList<>();
    private final Deque<String> hereDocuments = new ArrayDeque<>();
    private int at;

    /** The kind of a token. A redirection includes its target. An unclosed word extends to the end of the line. */
    public enum Kind {
        WORD,
        REDIRECTION,
        OPERATOR,
        COMMENT,
        UNCLOSED
    }

    /** A part of the line, exactly as it is written. */
    public record Token(Kind kind, String text, int start) {
        public int end() {
            return start + text.length();
        }

        public boolean is(String... texts) {
            return List.of(texts).contains(text);
        }

        public boolean isWord() {
            return kind == Kind.WORD;
        }

        /**
         * The text with its quotes removed. Escapes are not interpreted, which is accurate enough to recognize a
         * program, an option or the line of a nested {@code sh -c}.
         */
        public String unquoted() {
            return text.matches("'[^']*+'|\"[^\"]*+\"")
                    ? text.substring(1, text.length() - 1)
                    : text.replace("'", "").replace("\"", "");
        }
    }

    private ShellScanner(String line) {
        this.line = line;
    }

    public static List<Token> scan(String line) {
        ShellScanner scanner = new ShellScanner(line);
        while (scanner.at < line.length()) {
            scanner.next();
        }
        return scanner.tokens;
    }

    private void next() {
        int start = at;
        if (line.charAt(at) == ' ' || line.charAt(at) == '\t') {
            at++;
        } else if (line.startsWith("\\\n", at)) {
            at += 2;
        } else if (line.charAt(at) == '#') {
            at = endOfLine();
            add(Kind.COMMENT, start);
        } else if (skip(REDIRECTION)) {
            int target = at;
            add(skipWord() ? Kind.REDIRECTION : Kind.UNCLOSED, start);
            if (line.substring(start, target).matches("\\d?<<-?\\s*")) {
                hereDocuments.add(line.substring(target, at).replaceAll("['\"\\\\]", ""));
            }
        } else if (skip(OPERATOR)) {
            add(Kind.OPERATOR, start);
            if (line.charAt(start) == '\n') {
                skipHereDocuments();
            }
        } else {
            add(skipWord() ? Kind.WORD : Kind.UNCLOSED, start);
        }
    }

    private void add(Kind kind, int start) {
        tokens.add(new Token(kind, line.substring(start, at), start));
    }

    private boolean skip(Pattern pattern) {
        Matcher match = pattern.matcher(line).region(at, line.length());
        boolean found = match.lookingAt();
        at = found ? match.end() : at;
        return found;
    }

    private int endOfLine() {
        int end = line.indexOf('\n', at);
        return end < 0 ? line.length() : end;
    }

    private void skipHereDocuments() {
        for (; !hereDocuments.isEmpty() && at < line.length(); at = endOfLine() + 1) {
            if (line.substring(at, endOfLine()).strip().equals(hereDocuments.peek())) {
                hereDocuments.remove();
            }
        }
    }

    /** Advances past a word, and returns whether all of its quotes and substitutions are closed. */
    private boolean skipWord() {
        Deque<Character> closers = new ArrayDeque<>();
        for (; at < line.length(); at++) {
            char current = line.charAt(at);
            char closer = closers.isEmpty() ? '\0' : closers.element();
            if (!closers.isEmpty() && current == closer) {
                closers.pop();
            } else if (current == '\\' && closer != '\'') {
                at = Math.min(at + 1, line.length() - 1);
            } else if (closer != '\''
                    && closer != '`'
                    && !open(closers, closer)
                    && closers.isEmpty()
                    && " \t\n;&|()<>".indexOf(current) >= 0) {
                break;
            }
        }
        return closers.isEmpty();
    }

    /** Enters the quote or substitution that starts here, if there is one. */
    private boolean open(Deque<Character> closers, char closer) {
        char current = line.charAt(at);
        boolean quoted = closer == '"';
        if (current == '$' && skip(quoted ? SIMPLE_EXPANSION : BASH_STRING)) {
            at--;
        } else if (line.startsWith("${", at)
                || (line.startsWith("(", at + 1) && (quoted ? "$" : "$<>=").indexOf(current) >= 0)) {
            at++;
            closers.push(line.charAt(at) == '{' ? '}' : ')');
        } else if (current == '`' || current == '"' || (current == '\'' && !quoted)) {
            closers.push(current);
        } else if (current == '(' && closer == ')') {
            closers.push(')');
        } else {
            return false;
        }
        return true;
    }
}
