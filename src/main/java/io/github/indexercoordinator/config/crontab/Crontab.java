package io.github.indexercoordinator.config.crontab;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.indexercoordinator.config.Timetable;
import io.github.indexercoordinator.config.yaml.InvalidValueException;
import java.io.IOException;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads a crontab by the rules of Debian's cron. It also accepts what an editor adds to a copy, such as CRLF. */
public final class Crontab {
    private static final Pattern VARIABLE =
            Pattern.compile("(?s)(['\"]?)([^\\s='\"]++)\\1\\s*+=\\s*+(?:\"([^\"]*+)\"|'([^']*+)'|((?!['\"]).*))");
    private static final Pattern NICKNAME =
            Pattern.compile("@(reboot|yearly|annually|monthly|weekly|daily|midnight|hourly)");
    private static final Pattern ELEMENT =
            Pattern.compile("(\\*|V-V)(/0*[1-9]\\d{0,8})?|V|V?~V?".replace("V", "(\\d{1,9}|[A-Za-z]{3})"));
    private static final List<String> FIELDS = List.of("minute", "hour", "day", "month", "weekday");
    private static final int MAX_COMMAND_BYTES = 998;

    /**
     * Limits the memory for one crontab. Each entry costs {@link #ENTRY_COST}, plus one for each variable above it,
     * because the entry keeps a copy of those variables.
     */
    private static final int MAX_COST = 500_000;

    private static final int ENTRY_COST = 50;

    private Crontab() {}

    /**
     * One line that is not blank. A comment or a variable has neither an entry nor an error.
     *
     * @param place the file and the line number
     * @param ignored why cron does not run the command in this line; if it is present, {@code entry} is empty
     */
    public record Line(
            String place, String text, Optional<Entry> entry, Optional<String> error, Optional<String> ignored) {
        Line ignored(String reason) {
            return new Line(place, text, Optional.empty(), error, entry.map(any -> reason));
        }

        boolean isVariableWithoutValue() {
            Matcher variable = VARIABLE.matcher(text);
            return !text.startsWith("#") && variable.matches() && "".equals(variable.group(5));
        }

        Line withoutError() {
            return new Line(place, text, entry, Optional.empty(), ignored);
        }
    }

    /**
     * A scheduled command.
     *
     * @param user the user column; empty in a user's crontab
     * @param command as written, with its {@code %} signs
     * @param mailsOnlyFailures whether cronie's option {@code -n} precedes the command
     * @param variables the variables that are set above the entry
     * @param description the comment above the entry, or the empty string
     * @param generated whether a comment says that a tool generated the entry
     */
    public record Entry(
            String times,
            String user,
            String command,
            boolean mailsOnlyFailures,
            Map<String, String> variables,
            String description,
            boolean generated) {}

    /** Reads the lines that are not blank. Fails if the crontab is too large to translate. */
    public static List<Line> parse(String source, String content, boolean hasUserColumn) throws IOException {
        List<Line> lines = new ArrayList<>();
        Map<String, String> variables = new LinkedHashMap<>();
        CronComments comments = new CronComments();
        int number = 0;
        long cost = 0;
        for (String written : content.lines().toList()) {
            number++;
            String text = written.strip();
            Matcher variable = VARIABLE.matcher(text);
            Optional<Entry> entry = Optional.empty();
            Optional<String> error = Optional.empty();
            if (text.startsWith("#")) {
                comments.add(text);
            } else if (variable.matches()) {
                variables.put(variable.group(2), value(variable));
            } else if (!text.isEmpty()) {
                try {
                    entry = Optional.of(entry(written.stripLeading(), hasUserColumn, variables, comments));
                    cost += ENTRY_COST + variables.size();
                } catch (InvalidValueException invalid) {
                    error = Optional.of(String.valueOf(invalid.getMessage()));
                }
            }
            if (cost > MAX_COST) {
                throw new IOException(source + " has too many lines and variables; split it, and import each part");
            }
            if (!text.startsWith("#")) {
                comments.separate();
            }
            if (!text.isEmpty()) {
                lines.add(new Line(source + ":" + number, text, entry, error, Optional.empty()));
            }
        }
        return lines;
    }

    /**
     * The value of a variable as cron reads it. Cron also removes trailing spaces inside the quotes, and a second pair
     * of quotes.
     */
    private static String value(Matcher variable) {
        return Stream.of(3, 4, 5)
                .map(variable::group)
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow()
                .stripTrailing()
                .replaceFirst("^(['\"])(.*)\\1$", "$2");
    }

    private static Entry entry(String text, boolean hasUserColumn, Map<String, String> variables, CronComments comments)
            throws InvalidValueException {
        int times = text.startsWith("@") ? 1 : FIELDS.size();
        int columns = times + (hasUserColumn ? 2 : 1);
        List<String> words = List.of(text.split("[ \\t]+", columns));
        String command = words.get(words.size() - 1);
        if (text.substring(0, text.length() - command.length()).contains("\u00a0")) {
            throw new InvalidValueException("replace the no-break space (U+00A0) with a space");
        }
        if (words.size() < columns
                || command.isBlank()
                || command.startsWith("*")
                || (hasUserColumn && !words.get(times).matches("[\\w.@$-]+"))) {
            throw new InvalidValueException(
                    "expected NAME=value, or five time fields" + (hasUserColumn ? ", a user" : "") + " and a command");
        }
        if (times == 1 && !NICKNAME.matcher(words.get(0)).matches()) {
            throw new InvalidValueException(
                    "cron does not know this @ name; use one such as @daily, or @every in a job's schedule");
        }
        for (int field = 0; times > 1 && field < times; field++) {
            checkField(field, words.get(field));
        }
        if (command.getBytes(UTF_8).length > MAX_COMMAND_BYTES) {
            throw new InvalidValueException("cron accepts a command of at most " + MAX_COMMAND_BYTES + " bytes");
        }
        String withoutOption = command.replaceFirst("^-n[ \\t]+(?=\\S)", "");
        return new Entry(
                String.join(" ", words.subList(0, times)),
                hasUserColumn ? words.get(times) : "",
                withoutOption,
                !withoutOption.equals(command),
                Map.copyOf(variables),
                comments.description(),
                comments.isGenerated());
    }

    /**
     * Validates a time field. Each value is checked separately, because cron accepts ranges and dates that never match.
     */
    private static void checkField(int index, String field) throws InvalidValueException {
        if (!Stream.of(field.split(",", -1)).allMatch(ELEMENT.asMatchPredicate())) {
            throw new InvalidValueException(
                    "the " + FIELDS.get(index) + " is not a value, a range such as 1-5 or a step such as */2"
                            + (field.matches(".*(L\\b|#).*")
                                    ? "; cron has no L or #, but a job's schedule accepts L, MON#1 and FRIL"
                                    : ""));
        }
        String[] alone = {"*", "*", "*", "*", "*"};
        alone[index] = ("*," + field + ",*").replaceAll("/\\d+", "").replaceAll("[-~,]+", ",");
        var unused = Timetable.parse(String.join(" ", alone), ZoneOffset.UTC);
    }
}
