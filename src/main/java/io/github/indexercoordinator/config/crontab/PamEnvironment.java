package io.github.indexercoordinator.config.crontab;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads {@code /etc/environment} as PAM does, which is not how a shell does: nothing is expanded, {@code #} starts a
 * comment even inside quotes, and a line that is not an assignment is ignored.
 */
final class PamEnvironment {
    private static final Pattern ASSIGNMENT = Pattern.compile("(?s)[ \\t]*+(?:export )?+(\\w++)(?:=(.*))?");
    private static final Pattern QUOTED = Pattern.compile("(?s)['\"](.*?)['\"]?");

    /**
     * Matches a quoted value with several lines, of which only the first is kept. PAM reads each further line as an
     * assignment, whose name could reveal part of a secret key.
     */
    private static final Pattern SEVERAL_LINES =
            Pattern.compile("(?m)^([^#=\\n]++=(['\"])[^'\"\\n]*+)(?<!\\\\)\\n[^'\"]*+\\2\\h*+$");

    private PamEnvironment() {}

    /**
     * Returns the file's variables. The last assignment of a variable applies, and a name without {@code =} removes the
     * variable.
     */
    static Map<String, String> parse(String content) {
        Map<String, String> variables = new LinkedHashMap<>();
        StringBuilder line = new StringBuilder();
        for (String part : SEVERAL_LINES.matcher(content).replaceAll("$1").split("\n", -1)) {
            String beforeComment = part.split("#", 2)[0];
            if (beforeComment.isBlank()) {
                continue;
            }
            if (!part.contains("#") && part.stripTrailing().endsWith("\\")) {
                line.append(part, 0, part.lastIndexOf('\\'));
            } else {
                apply(line + beforeComment, variables);
                line.setLength(0);
            }
        }
        return variables;
    }

    private static void apply(String line, Map<String, String> variables) {
        Matcher assignment = ASSIGNMENT.matcher(line);
        if (!assignment.matches()) {
            return;
        }
        String value = assignment.group(2);
        if (value == null) {
            variables.remove(assignment.group(1));
        } else {
            variables.put(assignment.group(1), withoutQuotes(value));
        }
    }

    /**
     * Removes the quotes around a value as PAM does: a closing quote is removed only if nothing follows it, not even a
     * space.
     */
    private static String withoutQuotes(String value) {
        Matcher quoted = QUOTED.matcher(value);
        return quoted.matches() ? quoted.group(1) : value;
    }
}
