package io.github.indexercoordinator.magento.install;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A cursor in PHP source code. It skips whitespace and comments and recognizes strings, but does not interpret the
 * code.
 */
final class PhpScanner {
    private static final Pattern BLANK = Pattern.compile("\\s+|//[^\\n]*|#(?!\\[)[^\\n]*|/\\*.*?\\*/", Pattern.DOTALL);
    private static final Pattern SINGLE = Pattern.compile("'([^'\\\\]*+(?:\\\\.[^'\\\\]*+)*+)'", Pattern.DOTALL);
    private static final Pattern DOUBLE = Pattern.compile("\"([^\"\\\\]*+(?:\\\\.[^\"\\\\]*+)*+)\"", Pattern.DOTALL);
    private static final Pattern HEREDOC =
            Pattern.compile("<<<[ \\t]*(['\"]?)(\\w+)\\1\\R.*?^[ \\t]*\\2\\b", Pattern.DOTALL | Pattern.MULTILINE);

    private final String text;
    private int at;

    PhpScanner(String text) {
        this.text = text;
    }

    boolean atEnd() {
        skipBlanks();
        return at >= text.length();
    }

    /** Consumes this text if it comes next, ignoring case. Returns whether it did. */
    boolean take(String expected) {
        skipBlanks();
        boolean there = text.regionMatches(true, at, expected, 0, expected.length()) && !continuesWord(expected);
        at += there ? expected.length() : 0;
        return there;
    }

    /** Whether one of these characters comes next. */
    boolean nextIsOneOf(String characters) {
        return !atEnd() && characters.indexOf(text.charAt(at)) >= 0;
    }

    /** Returns a matcher that starts at the next token. Consumes no token: call {@link #consume} after a match. */
    Matcher take(Pattern form) {
        skipBlanks();
        Matcher found = form.matcher(text).region(at, text.length());
        found.useAnchoringBounds(true);
        return found;
    }

    /** Consumes a match of {@link #take(Pattern)}. */
    void consume(Matcher found) {
        at = found.end();
    }

    static Pattern singleQuoted() {
        return SINGLE;
    }

    static Pattern doubleQuoted() {
        return DOUBLE;
    }

    /** Consumes one string, heredoc or character. */
    void step() {
        for (Pattern whole : new Pattern[] {SINGLE, DOUBLE, HEREDOC}) {
            Matcher found = take(whole);
            if (found.lookingAt()) {
                consume(found);
                return;
            }
        }
        // An unterminated string ends the file. Searching for its end again from each later quote would take quadratic
        // time.
        at = nextIsOneOf("'\"") ? text.length() : Math.min(at + 1, text.length());
    }

    /** The offset of the next token. */
    int position() {
        skipBlanks();
        return at;
    }

    void back(int position) {
        at = position;
    }

    private boolean continuesWord(String expected) {
        int end = at + expected.length();
        return Character.isLetterOrDigit(expected.charAt(expected.length() - 1))
                && end < text.length()
                && Character.isLetterOrDigit(text.charAt(end));
    }

    private void skipBlanks() {
        Matcher blank = BLANK.matcher(text);
        while (at < text.length() && blank.region(at, text.length()).lookingAt()) {
            at = blank.end();
        }
    }
}
