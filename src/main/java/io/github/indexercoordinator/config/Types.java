package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.yaml.InvalidValueException;
import io.github.indexercoordinator.config.yaml.RawValue;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The value types of the configuration's keys. {@code 010} is rejected as a number, because it could be meant as octal.
 */
final class Types {
    private static final int SHOWN = 60;
    private static final Pattern WHOLE = Pattern.compile("0|[1-9][0-9]{0,8}");

    private Types() {}

    /** Any text, as written: {@code 010} and {@code yes} are text too. */
    static ValueType<String> text() {
        return new ValueType<>(
                ValueType.Form.SCALAR, given -> withoutNul(single(given).text()), text -> '"' + text + '"');
    }

    static ValueType<String> text(String pattern, String requirement) {
        Pattern compiled = Pattern.compile(pattern);
        return text().where(text -> compiled.matcher(text).matches(), requirement);
    }

    /** Text that is shown as {@code ***} in messages and in the printed configuration. */
    static ValueType<String> secret() {
        return new ValueType<>(ValueType.Form.SCALAR, given -> text().read(given), text -> "***");
    }

    static ValueType<Duration> duration() {
        return ValueType.scalar(Durations::read, Durations::show);
    }

    /** A value of the given type, or the word {@code auto}, which is read as empty. */
    static <T> ValueType<Optional<T>> orAutomatic(ValueType<T> type) {
        return new ValueType<>(
                type.form(),
                given -> single(given).text().strip().equalsIgnoreCase("auto")
                        ? Optional.empty()
                        : Optional.of(type.read(given)),
                value -> value.map(type::show).orElse("auto"));
    }

    static ValueType<Duration> durationFrom(Duration shortest) {
        return duration().where(it -> it.compareTo(shortest) >= 0, "be at least " + Durations.show(shortest));
    }

    static ValueType<Long> size() {
        return ValueType.scalar(Sizes::read, Sizes::show);
    }

    /** One or more exit codes, sorted so that their order does not change the configuration hash. */
    static ValueType<List<Integer>> exitCodes() {
        ValueType<List<Integer>> codes =
                listOf(wholeNumber(0, 255)).where(it -> !it.isEmpty(), "name at least one exit code");
        return new ValueType<>(
                codes.form(),
                given -> codes.read(given).stream().distinct().sorted().toList(),
                codes.shown());
    }

    static ValueType<Integer> wholeNumber(int min, int max) {
        return ValueType.scalar(Types::wholeNumber, String::valueOf)
                .where(it -> it >= min && it <= max, "be from " + min + " to " + max);
    }

    static ValueType<Boolean> bool() {
        return ValueType.scalar(Types::bool, String::valueOf);
    }

    /** A zone of the tz database, in any letter case, or a fixed offset such as {@code +02:00}. */
    static ValueType<ZoneId> zone() {
        return new ValueType<>(
                ValueType.Form.SCALAR, given -> zone(single(given).text().strip()), ZoneId::getId);
    }

    /** One of an enum's names. It is read in any letter case, and shown in lower case. */
    static <E extends Enum<E>> ValueType<E> choice(Class<E> type) {
        Map<String, E> byName =
                Arrays.stream(type.getEnumConstants()).collect(Collectors.toMap(Types::lowerCase, Function.identity()));
        String names =
                Arrays.stream(type.getEnumConstants()).map(Types::lowerCase).collect(Collectors.joining(", "));
        return new ValueType<>(
                ValueType.Form.SCALAR,
                given -> choose(byName, names, single(given).text()),
                Types::lowerCase);
    }

    static ValueType<List<String>> list(Function<List<String>, String> shown) {
        return new ValueType<>(ValueType.Form.COMMA_SEPARATED, Types::items, shown);
    }

    /** One group name or a list of them. The result is sorted and has no duplicates. */
    static ValueType<List<String>> groups(String pattern) {
        return new ValueType<>(ValueType.Form.COMMA_SEPARATED, Types::names, String::valueOf)
                .where(
                        names -> names.stream().allMatch(name -> name.matches(pattern)),
                        "be a name of 1 to 64 letters, digits, '.', '_' or '-', or a list of names");
    }

    /** The entries of {@code after}: job names, and Magento indexes as {@code index:NAME}. */
    static ValueType<List<String>> dependencies(String pattern) {
        return new ValueType<>(ValueType.Form.COMMA_SEPARATED, Types::names, String::valueOf)
                .where(
                        names -> names.stream()
                                .allMatch(name -> name.matches("(" + IndexSources.PREFIX + ")?" + pattern)),
                        "be a name of 1 to 64 letters, digits, '.', '_' or '-', or a list of names;"
                                + " name a Magento index as \"index:NAME\"");
    }

    private static List<String> names(RawValue given) throws InvalidValueException {
        List<String> names = oneOrMany(given);
        return names.stream().distinct().sorted().toList();
    }

    /** A list that may be empty. A single value counts as a list of one. */
    static <T> ValueType<List<T>> listOf(ValueType<T> element) {
        return new ValueType<>(
                ValueType.Form.COMMA_SEPARATED,
                given -> {
                    List<T> list = new ArrayList<>();
                    for (String item : oneOrMany(given)) {
                        list.add(element.read(new RawValue.Scalar(given.place(), item)));
                    }
                    return List.copyOf(list);
                },
                list -> list.stream().map(element::show).toList().toString());
    }

    /** A path or a list of paths. */
    static ValueType<List<String>> paths() {
        ValueType<List<String>> paths = listOf(text().where(it -> !it.isBlank(), "name a file"));
        return new ValueType<>(paths.form(), given -> paths.read(asList(given)), paths.shown());
    }

    /** Makes a single value a list of one, without splitting it at commas. */
    static RawValue asList(RawValue given) {
        return given instanceof RawValue.Scalar one && !one.text().isBlank()
                ? new RawValue.Items(one.place(), List.of(one.text()))
                : given;
    }

    static ValueType<List<Duration>> retryDelays() {
        ValueType<List<Duration>> delays = listOf(duration());
        return new ValueType<>(
                delays.form(),
                given -> {
                    // In other tools, "retries: 3" is a count. "retries: 0" would otherwise be read as one retry with a
                    // delay of zero.
                    String single = given instanceof RawValue.Entries ? "" : String.join(",", oneOrMany(given));
                    if (single.matches("[0-9]+")) {
                        throw new InvalidValueException(
                                "takes one delay per retry, not a count; write [30s, 5m] for two retries or [] for none");
                    }
                    return delays.read(given);
                },
                delays.shown());
    }

    private static List<String> oneOrMany(RawValue given) throws InvalidValueException {
        if (given instanceof RawValue.Items list) {
            return list.items();
        }
        if (given instanceof RawValue.Scalar scalar) {
            return scalar.text().isBlank()
                    ? List.of()
                    : List.of(scalar.text().strip().split("\\s*,\\s*", -1));
        }
        throw new InvalidValueException("must be one value or a list such as [a, b], not a map");
    }

    /** An HTTP or HTTPS URL, or the empty text. */
    static ValueType<String> httpUrl(ValueType<String> text) {
        return text.where(
                url -> url.isEmpty() || isHttpUrl(url), "be a valid URL that starts with http:// or https://");
    }

    private static boolean isHttpUrl(String url) {
        try {
            // URI does not accept underscores in host names, but container names have them.
            URI uri = new URI(url.replace("{indexer}", "job").replace('_', 'x'));
            return url.matches("(?i)https?://.*") && uri.getHost() != null && uri.getPort() <= 65_535;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    static RawValue.Scalar single(RawValue given) throws InvalidValueException {
        if (given instanceof RawValue.Scalar scalar) {
            return scalar;
        }
        throw new InvalidValueException(
                "must be one value, not a " + (given instanceof RawValue.Items ? "list" : "map"));
    }

    static String quote(String text) {
        return '"' + shorten(text) + '"';
    }

    static String shorten(String text) {
        String shown = Redactor.excerpt(text);
        if (shown.length() > SHOWN) {
            // A word that would be cut is dropped entirely, because a truncated secret would not be recognized and
            // masked.
            shown = shown.substring(0, SHOWN).replaceFirst("[^ \"\\[]*\\z", "") + "…";
        }
        return text.startsWith("\"") && text.endsWith("\"") && !shown.equals(text) ? shown + '"' : shown;
    }

    private static String lowerCase(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static <E> E choose(Map<String, E> byName, String names, String text) throws InvalidValueException {
        E chosen = byName.get(text.strip().toLowerCase(Locale.ROOT));
        if (chosen == null) {
            throw new InvalidValueException("must be one of " + names + ", not " + quote(text));
        }
        return chosen;
    }

    private static int wholeNumber(String text) throws InvalidValueException {
        if (!WHOLE.matcher(text).matches()) {
            throw new InvalidValueException("must be a whole number in plain decimal digits, not " + quote(text));
        }
        return Integer.parseInt(text);
    }

    private static boolean bool(String text) throws InvalidValueException {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> true;
            case "false", "no", "off" -> false;
            default -> throw new InvalidValueException("must be true or false, not " + quote(text));
        };
    }

    private static ZoneId zone(String name) throws InvalidValueException {
        try {
            return ZoneId.of(ZoneId.getAvailableZoneIds().stream()
                    .filter(name::equalsIgnoreCase)
                    .findFirst()
                    .orElse(name));
        } catch (DateTimeException e) {
            throw new InvalidValueException("must be a time zone such as UTC or Europe/Berlin, not " + quote(name));
        }
    }

    private static List<String> items(RawValue given) throws InvalidValueException {
        if (given instanceof RawValue.Scalar scalar) {
            // Splits only at a comma before a scheme, because a comma may also be part of a password.
            return List.of(scalar.text().split(",\\s*(?=\\w+://)", -1));
        }
        if (given instanceof RawValue.Items list && !list.items().isEmpty()) {
            return list.items();
        }
        throw new InvalidValueException("must be one address or a list of at least one");
    }

    private static String withoutNul(String text) throws InvalidValueException {
        refuseNul(text);
        return text;
    }

    static void refuseNul(String text) throws InvalidValueException {
        if (text.indexOf('\0') >= 0) {
            throw new InvalidValueException("must not contain a NUL character");
        }
    }
}
