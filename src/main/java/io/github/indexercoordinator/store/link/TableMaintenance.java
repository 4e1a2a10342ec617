package io.github.indexercoordinator.store.link;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes the statements that leave a MyISAM or Aria table marked as crashed if they are interrupted. */
final class TableMaintenance {
    private static final int FLAGS = Pattern.CASE_INSENSITIVE | Pattern.DOTALL;
    private static final Pattern BLANK_OR_COMMENT = Pattern.compile("\\s+|/\\*.*?\\*/|(?:--|#)[^\\n]*", FLAGS);
    private static final Pattern STATEMENT =
            Pattern.compile("(?:OPTIMIZE|REPAIR)\\b|ALTER\\b.*\\bENABLE\\b.*\\bKEYS\\b", FLAGS);

    /** The server runs the text in such a comment, depending on its version. */
    private static final Pattern EXECUTABLE_COMMENT = Pattern.compile("/\\*M?!\\d*");

    /**
     * The process list's states of an index rebuild. Statements that {@link #STATEMENT} does not match can cause a
     * rebuild too, such as a SELECT that starts an automatic repair.
     */
    private static final Pattern STATE = Pattern.compile("Repair |Sorting index", FLAGS);

    private TableMaintenance() {}

    /**
     * @param statement the process list's INFO. For a procedure or a prepared statement, it is the innermost statement.
     * @param state the process list's STATE
     */
    static boolean isRunning(String statement, String state) {
        return STATE.matcher(state).lookingAt() || startsAt(statement, 0);
    }

    private static boolean startsAt(String text, int start) {
        Matcher skipped = BLANK_OR_COMMENT.matcher(text);
        int position = start;
        while (skipped.region(position, text.length()).lookingAt()) {
            Matcher executable = EXECUTABLE_COMMENT.matcher(skipped.group());
            if (executable.lookingAt() && startsAt(skipped.group(), executable.end())) {
                return true;
            }
            position = skipped.end();
        }
        return STATEMENT.matcher(text).region(position, text.length()).lookingAt();
    }
}
