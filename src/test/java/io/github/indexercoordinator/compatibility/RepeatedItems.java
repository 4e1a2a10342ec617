package io.github.indexercoordinator.compatibility;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Abbreviates the long lists in a recording: {@code <500 x cat_p_1+>} stands for {@code cat_p_1,cat_p_2,...,cat_p_500}.
 * Items are separated by a comma that no space follows.
 */
final class RepeatedItems {
    private static final int MIN_ITEMS = 4;
    private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");
    private static final Pattern COUNTER = Pattern.compile("(\\d+)\\+");
    private static final Pattern ABBREVIATION = Pattern.compile("<(\\d+) x ([^>]*)>");

    private RepeatedItems() {}

    static String abbreviate(String line) {
        List<String> items = List.of(line.split(",(?! )", -1));
        List<String> result = new ArrayList<>();
        int start = 0;
        while (start < items.size()) {
            String template = template(items.get(start), items.get(Math.min(start + 1, items.size() - 1)));
            int count = 0;
            while (start + count < items.size() && item(template, count).equals(items.get(start + count))) {
                count++;
            }
            if (count >= MIN_ITEMS) {
                result.add("<%d x %s>".formatted(count, template));
                start += count;
            } else {
                result.add(items.get(start));
                start++;
            }
        }
        return String.join(",", result);
    }

    static String expand(String text) {
        return ABBREVIATION.matcher(text).replaceAll(match -> {
            String items = IntStream.range(0, Integer.parseInt(match.group(1)))
                    .mapToObj(index -> item(match.group(2), index))
                    .collect(joining(","));
            return Matcher.quoteReplacement(items);
        });
    }

    /** Marks each number of the first item that differs in the second. */
    private static String template(String first, String second) {
        Iterator<String> next =
                NUMBER.matcher(second).results().map(MatchResult::group).iterator();
        return NUMBER.matcher(first).replaceAll(number -> {
            boolean differs = next.hasNext() && !next.next().equals(number.group());
            return differs ? "$0+" : "$0";
        });
    }

    private static String item(String template, int index) {
        return COUNTER.matcher(template).replaceAll(number -> Long.toString(Long.parseLong(number.group(1)) + index));
    }
}
