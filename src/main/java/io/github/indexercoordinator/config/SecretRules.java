package io.github.indexercoordinator.config;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Recognizes secrets by the name or syntax around them. {@link Redactor} masks what these rules find. */
public final class SecretRules {
    private static final Pattern SECRET_WORD =
            Pattern.compile("(?i)pass|pw|secret|token|key|credential|auth|webhook|salt");
    private static final Pattern INNOCENT_WORD =
            Pattern.compile("(?i)^(old)?pwd$|author(?!i[sz])|passive|passenger|(by|com)pass|basalt"
                    + "|key(word|board|map|space)|(sort|cache|primary|foreign|preload)[_-]?key");

    /** Matches the end of a name that describes a secret instead of holding it, such as TOKEN_TTL or passwordFile. */
    private static final Pattern DESCRIPTIVE_SUFFIX = Pattern.compile("(?:[_-]|(?<=[a-z])(?=[A-Z]))"
            + "(?i:prefix|suffix|ttl|timeout|lifetime|length|size|enabled|disabled|required|type|mode|method"
            + "|algorithm|file|path|dir|directory|sock|host|port|user|username|name)$");

    private static final Pattern ORDINARY_WORD =
            Pattern.compile("(?i)true|false|yes|no|on|off|none|null|auto|default|enabled|disabled|required|optional");
    private static final Pattern SHORT_NUMBER = Pattern.compile("\\d{1,5}");
    private static final Pattern PASSWORD_NAME = Pattern.compile("(?i).*(pass|password|passwd|pwd?)");
    private static final Pattern SHELL_EXPANSION = Pattern.compile("\\$([A-Z_][A-Z0-9_]*|\\{\\w+}|\\(.*)");

    /**
     * Matches a command-line option whose next argument is a secret. It accepts fewer names than {@link #SECRET_WORD},
     * because an option may take no value at all.
     */
    private static final String OPTION =
            "--?(?!-|no-|skip-|ask-)[\\w-]*(?i:pass(?:word|wd|phrase)?|pwd|secret|token|key)";

    private static final Pattern SECRET_OPTION = Pattern.compile(OPTION);
    private static final String SHELL_WORD = "['\"]?(?<value>(?<=')[^']+|(?<=\")[^\"]+|[^\\s'\"]*[^\\s'\";])";
    private static final String HEADER_VALUE = "(?:(?i:bearer|basic|token|\\w*key) )?(?<value>[^\\s'\"]+)";

    /**
     * Patterns of name-value pairs, whose value is a secret if the name suggests one. The lookahead lets an assignment
     * inside a value be found too.
     */
    private static final List<Pattern> NAMED_VALUES = compile(
            "(?<![\\w?&-])(?<name>[\\w-]++)=(?=" + SHELL_WORD + ")",
            "[?&;](?<name>[\\w-]++)=(?<value>[^\\s'\"&;]+)",
            "(?<!\\S)(?<name>" + OPTION + ") +(?!--)" + SHELL_WORD,
            "\"(?<name>[\\w-]++)\" *: *\"(?<value>[^\"]+)",
            "(?:-H|--header)[ =]?['\"]?(?<name>[\\w-]++): *" + HEADER_VALUE,
            "(?<![\\w-])(?<name>(?i:x-[\\w-]++|authorization)): *" + HEADER_VALUE);

    /** The {@code ://} of a URL, whose slashes JSON may escape. */
    private static final String END_OF_SCHEME = ":(?://|\\\\/\\\\/)";

    /**
     * Matches a URL's password. The first lookahead distinguishes a port from a password, which may contain unescaped
     * punctuation. The second stops at the next URL, which keeps the time linear in the length of an output line.
     */
    private static final Pattern URL_PASSWORD =
            Pattern.compile(END_OF_SCHEME + "[^\\s/:\\[\"',]*+:(?!\\d{1,5}\\\\?[/?\"',])" + "(?<value>(?:(?!"
                    + END_OF_SCHEME + ")[^\\s@\"])*+(?:@[^\\s/\"]*)?)@");

    private static final Pattern URL_USER =
            Pattern.compile(END_OF_SCHEME + "(?<value>[^\\s/\\\\:@?#\\[\"'<>,]{8,}+)(?=(?::[^\\s/@\"]*+)?@)");

    /**
     * A user name of up to three words, such as shop_reader2. Any other user name of eight or more characters may be an
     * API key.
     */
    private static final Pattern ORDINARY_USER = Pattern.compile(
            "[A-Za-z][a-z]{0,12}\\d{0,2}(?:(?:[._-][A-Za-z]|[A-Z](?=[a-z]{2}))[a-z]{0,12}\\d{0,2}){0,2}");

    private static final List<Pattern> SECRET_VALUES = compile(
            "https?://(?<value>[\\w-]{16,})@",
            "https?://(?:hooks\\.[\\w.-]+|hc-ping\\.com|[^\\s'\"]*?/(?:web)?hooks?)/(?<value>[^\\s'\"]{12,})",
            "(?i:bearer) (?<value>[^\\s'\"]+)",
            "\\bcurl\\b[^|;]*? (?:-u|--user)[ =]?['\"]?[^\\s:]*:(?<value>[^\\s'\"]+)",
            // Excludes the options of a later command, and those in "find /backup/mysql -print".
            "\\b(?:mysql|mariadb)(?:(?!&&)[^|;])*? -p(?!(?:rint[0f]?|rune|ath|erm)(?![^\\s;|]))" + SHELL_WORD,
            "\\b(?:redis-cli\\b[^|;]*? -a|sshpass -p) ?" + SHELL_WORD);

    /**
     * Matches a secret setting inside a different setting's value. YAML appends a line that is indented too far to the
     * value above it.
     */
    private static final Pattern FOLDED_SETTING = Pattern.compile("\\s(?i:password|token|ping)[:= ](?<value>.+)");

    private SecretRules() {}

    /** The position of a secret in a text. */
    record Span(int start, int end) {
        String in(String text) {
            return text.substring(start, end);
        }
    }

    static boolean isSecretName(String name) {
        return SECRET_WORD.matcher(INNOCENT_WORD.matcher(name).replaceAll("_")).find()
                && !DESCRIPTIVE_SUFFIX.matcher(name).find();
    }

    static boolean isOrdinaryWord(String value) {
        return ORDINARY_WORD.matcher(value).matches();
    }

    private static boolean isSecret(String name, String value) {
        return !value.isEmpty()
                && isSecretName(name)
                && !isOrdinaryWord(value)
                && (!SHORT_NUMBER.matcher(value).matches()
                        || PASSWORD_NAME.matcher(name).matches());
    }

    /** The secrets in a variable: the whole value if the name suggests a secret, and any secrets within the value. */
    static List<String> inVariable(String name, String value) {
        List<String> secrets = new ArrayList<>(inCommand(List.of(value)));
        if (isSecret(name, value)) {
            secrets.add(value);
            if (value.startsWith("base64:")) {
                secrets.add(value.substring("base64:".length()));
            }
        }
        return secrets;
    }

    /**
     * The secrets in a value of Magento's {@code env.php}. Only the value's own key counts as its name, because a
     * section such as {@code oauth} also has harmless values. The items of a list have the list's name.
     *
     * @param path the keys that lead to the value, such as {@code queue/amqp/password}
     */
    public static List<Secret> inEnvPhp(String path, String value) {
        String key = path.replaceFirst("/\\d+$", "");
        String name = key.substring(key.lastIndexOf('/') + 1);
        // After a key rotation, crypt/key holds all keys, separated by whitespace.
        Stream<String> parts = key.equals("crypt/key") ? Stream.of(value.split("\\s+")) : Stream.of(value);
        return parts.flatMap(part -> inVariable(name, part).stream())
                // The second form is the one in the file itself, inside single quotes.
                .flatMap(
                        secret -> Stream.of(secret, secret.replace("\\", "\\\\").replace("'", "\\'")))
                .distinct()
                .map(Secret::new)
                .toList();
    }

    static List<String> inCommand(List<String> arguments) {
        String line = String.join(" ", arguments);
        return spansInCommand(arguments).stream().map(span -> span.in(line)).toList();
    }

    /** Secrets that ended up in a setting that should hold none, such as a user name. */
    static List<String> inPlainSetting(String value) {
        return spans(FOLDED_SETTING, value).stream().map(span -> span.in(value)).toList();
    }

    /** The positions of the passwords of all URLs, and of the user names that may be API keys. */
    static List<Span> urlLogins(String text) {
        if (!text.contains("@")) {
            return List.of();
        }
        List<Span> found = spans(URL_USER, text);
        found.removeIf(user ->
                ORDINARY_USER.matcher(user.in(text)).matches() || user.in(text).startsWith("$"));
        found.addAll(spans(URL_PASSWORD, text));
        return found;
    }

    /** The positions of the secrets in a command. They refer to the arguments joined by single spaces. */
    static List<Span> spansInCommand(List<String> arguments) {
        String line = String.join(" ", arguments);
        List<Span> found = new ArrayList<>(urlLogins(line));
        SECRET_VALUES.forEach(pattern -> found.addAll(spans(pattern, line)));
        for (Pattern pattern : NAMED_VALUES) {
            for (Matcher match = pattern.matcher(line); match.find(); ) {
                if (isSecret(match.group("name"), match.group("value"))) {
                    found.add(valueOf(match));
                }
            }
        }
        found.removeIf(span -> SHELL_EXPANSION.matcher(span.in(line)).matches());
        found.addAll(optionValues(arguments));
        return found;
    }

    /**
     * The positions of the values of secret options. Without a shell, a value extends to the end of its argument,
     * including spaces and quotes.
     */
    private static List<Span> optionValues(List<String> arguments) {
        List<Span> found = new ArrayList<>();
        String previous = "";
        int start = 0;
        for (String argument : arguments) {
            int end = start + argument.length();
            String[] option = argument.split("=", 2);
            if (!argument.startsWith("--") && isSecretOption(previous, argument)) {
                found.add(new Span(start, end));
            } else if (option.length == 2 && isSecretOption(option[0], option[1])) {
                found.add(new Span(end - option[1].length(), end));
            }
            previous = argument;
            start = end + 1;
        }
        return found;
    }

    private static boolean isSecretOption(String option, String value) {
        return SECRET_OPTION.matcher(option).matches() && isSecret(option, value);
    }

    private static List<Span> spans(Pattern pattern, String text) {
        List<Span> found = new ArrayList<>();
        for (Matcher match = pattern.matcher(text); match.find(); ) {
            found.add(valueOf(match));
        }
        return found;
    }

    private static Span valueOf(Matcher match) {
        return new Span(match.start("value"), match.end("value"));
    }

    private static List<Pattern> compile(String... patterns) {
        return Stream.of(patterns).map(Pattern::compile).toList();
    }
}
