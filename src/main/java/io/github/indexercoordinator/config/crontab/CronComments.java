package io.github.indexercoordinator.config.crontab;

import io.github.indexercoordinator.config.Redactor;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tracks the comments of a crontab, which describe the next entry or name the tool that generated it. */
final class CronComments {
    private static final Pattern MARKS_ENTRY =
            Pattern.compile("(?i)(?:Ansible|Puppet Name|Chef Name|SALT_CRON_IDENTIFIER):\\s*(.*)");
    private static final Pattern MARKS_BLOCK = Pattern.compile("(?i)^(begin|start)\\b.*\\b(generated|managed)\\b"
            + "|\\b(file|crontab|block|section|lines)\\b.{0,25}(generated|managed)\\b"
            + "|^(auto(matically)?.?)?(generated|managed)\\b|ansible.managed"
            + "|do not edit(?! this file - edit the master)|MAGENTO START");
    private static final Pattern ENDS_BLOCK = Pattern.compile("(?i)^end\\b.*\\b(generated|managed)\\b|MAGENTO END");

    /**
     * Matches a comment that is not a description: a disabled line or variable, the legend of the columns, or a
     * possible secret.
     */
    private static final Pattern NO_DESCRIPTION = Pattern.compile("^[\\d*@]\\S*\\s.*[*/]|=|\\|\\s|\\* \\*"
            + "|(?i:\\bdom\\b|day of (the )?(week|month)|\\b(pass(w\\w*|phrase)?|pwd?|login|key)\\b|\\b(account|user(name)?)\\b.*[:/]|secret|token|credential)"
            + "|\\p{Alpha}\\d++\\p{Alpha}++\\d|\\p{Alpha}{3}\\d\\d");

    private static final int MAX_LINES = 2;
    private static final int MAX_LENGTH = 200;

    private final List<String> adjacent = new ArrayList<>();
    private boolean inBlock;
    private boolean marked;

    /** @param line starts with {@code #} */
    void add(String line) {
        String text = line.replaceAll("^[#~*=\\s-]++|[#=-]{3,}+$", "").strip();
        Matcher marker = MARKS_ENTRY.matcher(text);
        if (marker.matches()) {
            marked = true;
            adjacent.clear();
            adjacent.add(marker.group(1));
        } else if (ENDS_BLOCK.matcher(text).find() || MARKS_BLOCK.matcher(text).find()) {
            inBlock = !ENDS_BLOCK.matcher(text).find();
        } else if (!text.isEmpty()) {
            adjacent.add(line.matches("#\\s*\\*.*") ? line : text);
        }
    }

    /**
     * Discards the comments collected for the next entry. Call this for each line that is not a comment, after reading
     * the results for that line.
     */
    void separate() {
        adjacent.clear();
        marked = false;
    }

    /** Whether a tool has written the next entry. */
    boolean isGenerated() {
        return inBlock || marked;
    }

    /** The short comment directly above the next entry, or the empty text. */
    String description() {
        String text = adjacent.size() > MAX_LINES ? "" : String.join(" ", adjacent);
        boolean isProse = text.length() <= MAX_LENGTH
                && text.matches("\\p{L}[^\\p{C}\\p{Zl}\\p{Zp}\\x{FFFD}]*")
                && adjacent.stream().noneMatch(NO_DESCRIPTION.asPredicate());
        return isProse && new Redactor().command(List.of(text)).equals(List.of(text)) ? text : "";
    }
}
