package io.github.indexercoordinator.simulation;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * One action or fault of a {@link Plan}. Its text, such as {@code 12.5s: n0 freezes for 3s}, can be parsed again.
 *
 * @param at in µs since the start of the simulation
 * @param values one for each placeholder in the action's sentence
 */
public record Step(long at, Action action, List<String> values) {
    private static final Pattern PLACEHOLDER = Pattern.compile("<(\\w+)>");
    private static final String TIME = "-?[0-9.]+s";

    /** A kind of step. */
    public interface Action {
        /**
         * The step in words. The placeholder {@code <time>} stands for a duration, {@code <words>} for any text, and
         * every other one for a single word.
         */
        String sentence();

        /** Creates a step. Each {@code Long} among the values is a duration in µs. */
        default Step at(long time, Object... values) {
            List<String> texts = new ArrayList<>();
            for (Object value : values) {
                texts.add(value instanceof Long micros ? seconds(micros) : value.toString());
            }
            return new Step(time, this, texts);
        }
    }

    public String text(int index) {
        return values.get(index);
    }

    /** The duration at this index, in µs. */
    public long time(int index) {
        return micros(text(index));
    }

    public int number(int index) {
        return Integer.parseInt(text(index));
    }

    static Step parse(String line, List<? extends Action> actions) {
        return actions.stream()
                .flatMap(action -> parse(line, action).stream())
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("not a step of this simulation: " + line));
    }

    private static Optional<Step> parse(String line, Action action) {
        String sentence = PLACEHOLDER
                .matcher(Pattern.quote(action.sentence()))
                .replaceAll(placeholder -> Matcher.quoteReplacement("\\E(" + valuePattern(placeholder) + ")\\Q"));
        Matcher matcher = Pattern.compile("(" + TIME + "): " + sentence).matcher(line);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        List<String> values = IntStream.rangeClosed(2, matcher.groupCount())
                .mapToObj(matcher::group)
                .toList();
        return Optional.of(new Step(micros(matcher.group(1)), action, values));
    }

    private static String valuePattern(MatchResult placeholder) {
        return switch (placeholder.group(1)) {
            case "time" -> TIME;
            case "words" -> ".*?";
            default -> "\\S+";
        };
    }

    private static String seconds(long micros) {
        return BigDecimal.valueOf(micros, 6).stripTrailingZeros().toPlainString() + "s";
    }

    private static long micros(String seconds) {
        return new BigDecimal(seconds.replace("s", "")).movePointRight(6).longValueExact();
    }

    /** The step in words, without its time. */
    public String sentence() {
        var remaining = values.iterator();
        return PLACEHOLDER.matcher(action.sentence()).replaceAll(any -> Matcher.quoteReplacement(remaining.next()));
    }

    @Override
    public String toString() {
        return seconds(at) + ": " + sentence();
    }
}
