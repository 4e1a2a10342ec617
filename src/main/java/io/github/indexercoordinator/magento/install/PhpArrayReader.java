package io.github.indexercoordinator.magento.install;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the array that a PHP file returns, without executing the file. It understands literal arrays, strings,
 * numbers, booleans and null. It skips any other expression (constants, calls, concatenation) and records its path.
 * Never throws.
 */
final class PhpArrayReader {
    private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?(?![\\w.])");
    private static final Pattern WORD = Pattern.compile("(?i)(true|false|null)(?![\\w(\\\\:])");
    private static final Pattern PDO_CONSTANT = Pattern.compile("\\\\?(?i:PDO(?:\\\\Mysql)?)::(?:MYSQL_)?(ATTR_\\w+)");
    private static final Pattern ESCAPE_SINGLE = Pattern.compile("\\\\([\\\\'])");
    private static final Pattern ESCAPE_DOUBLE = Pattern.compile("\\\\([nrtvef\\\\$\"])");
    // Matches the content of a double-quoted string without variables or numeric escapes.
    private static final Pattern PLAIN_DOUBLE =
            Pattern.compile("[^\\\\$]*+(?:(?:\\\\[^0-7xu]|\\$(?![A-Za-z_{]))[^\\\\$]*+)*+", Pattern.DOTALL);
    private static final String ENDS = ",]);";
    private static final int MAX_DEPTH = 64;

    private final PhpScanner php;
    private final Map<String, String> values = new LinkedHashMap<>();
    private final List<String> skipped = new ArrayList<>();

    private PhpArrayReader(String text) {
        php = new PhpScanner(text);
    }

    /** Parses the source code of a file. The result has no values if the file has no {@code return} statement. */
    static PhpArray read(String text) {
        PhpArrayReader reader = new PhpArrayReader(text);
        reader.file();
        return new PhpArray(reader.values, reader.skipped);
    }

    private void file() {
        while (!php.atEnd()) {
            if (php.take("return")) {
                value("", 0);
                return;
            }
            php.step();
        }
    }

    private void value(String path, int depth) {
        int start = php.position();
        boolean whole = depth < MAX_DEPTH && (array(path, depth) || scalar(path)) && php.nextIsOneOf(ENDS);
        if (!whole) {
            php.back(start);
            values.keySet().removeIf(known -> known.equals(path) || known.startsWith(path + "/"));
            skipped.add(path);
            skip(ENDS);
        }
    }

    private boolean array(String path, int depth) {
        int start = php.position();
        if (php.take("[")) {
            elements(path, depth, "]");
            return true;
        }
        if (php.take("array") && php.take("(")) {
            elements(path, depth, ")");
            return true;
        }
        php.back(start);
        return false;
    }

    private void elements(String path, int depth, String end) {
        int index = 0;
        while (!php.take(end)) {
            if (php.atEnd()) {
                skipped.add("");
                return;
            }
            Optional<String> key = key();
            value(join(path, key.isPresent() ? key.get() : String.valueOf(index++)), depth + 1);
            if (!php.take(",") && !php.nextIsOneOf(end)) {
                php.step();
            }
        }
    }

    /** Consumes and returns an element's key; empty if it has no literal key. */
    private Optional<String> key() {
        int start = php.position();
        Optional<String> plain = literal().or(this::pdoConstant);
        if (plain.isPresent() && php.take("=>")) {
            return plain;
        }
        php.back(start);
        return Optional.empty();
    }

    /** Consumes one of PDO's constants. Returns the number of a TLS option, and the name of any other. */
    private Optional<String> pdoConstant() {
        Matcher constant = php.take(PDO_CONSTANT);
        if (!constant.lookingAt()) {
            return Optional.empty();
        }
        return consumeAs(constant, DriverOptions.keyOf(constant.group(1)));
    }

    private boolean scalar(String path) {
        Optional<String> plain = literal();
        plain.ifPresent(text -> values.put(path, text));
        return plain.isPresent();
    }

    private Optional<String> literal() {
        Matcher single = php.take(PhpScanner.singleQuoted());
        if (single.lookingAt()) {
            return consumeAs(single, ESCAPE_SINGLE.matcher(single.group(1)).replaceAll("$1"));
        }
        Matcher doubleQuoted = php.take(PhpScanner.doubleQuoted());
        if (doubleQuoted.lookingAt()) {
            String text = doubleQuoted.group(1);
            return PLAIN_DOUBLE.matcher(text).matches() ? consumeAs(doubleQuoted, unescaped(text)) : Optional.empty();
        }
        Matcher number = php.take(NUMBER);
        if (number.lookingAt()) {
            return consumeAs(number, number.group());
        }
        Matcher word = php.take(WORD);
        return word.lookingAt() ? consumeAs(word, word.group().equalsIgnoreCase("true") ? "1" : "") : Optional.empty();
    }

    private Optional<String> consumeAs(Matcher found, String value) {
        php.consume(found);
        return Optional.of(value);
    }

    private static String unescaped(String text) {
        return ESCAPE_DOUBLE
                .matcher(text)
                .replaceAll(match -> Matcher.quoteReplacement(
                        switch (match.group(1)) {
                            case "n" -> "\n";
                            case "r" -> "\r";
                            case "t" -> "\t";
                            case "v" -> "\u000b";
                            case "e" -> "\u001b";
                            case "f" -> "\f";
                            default -> match.group(1);
                        }));
    }

    /** Skips an expression, up to the first of these characters that is outside all brackets. */
    private void skip(String ends) {
        int open = 0;
        while (!php.atEnd() && !(open == 0 && php.nextIsOneOf(ends))) {
            open += php.nextIsOneOf("([{") ? 1 : php.nextIsOneOf(")]}") ? -1 : 0;
            php.step();
        }
    }

    private static String join(String path, String name) {
        return path.isEmpty() ? name : path + "/" + name;
    }
}
