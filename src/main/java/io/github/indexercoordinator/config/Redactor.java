package io.github.indexercoordinator.config;

import java.net.URL;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Masks secrets in job output, displayed settings, errors and problems. An instance masks the secrets of the
 * configurations that it was given. The static methods are for text whose secrets are not known. Thread-safe.
 */
public final class Redactor {
    static final String MASK = "***";

    /**
     * Matches the end of a text that may be cut off inside a URL's login. Such a password cannot be recognized until
     * its closing {@code @} arrives. The lookbehind is slow, so it is tried only at a final colon.
     */
    private static final Pattern UNFINISHED_LOGIN =
            Pattern.compile(":(?:(?=\\z)(?<=(?:http|ftp|mysql|redis|smtp|amqp)s?:)"
                    + "|[\\\\/]{1,3}|(?://|\\\\/\\\\/)[^\\s/:]*(?::(?!\\d{1,5}/)[^\\s\"]*)?)\\z");

    private static final Pattern PUBLIC_VARIABLE = Pattern.compile("PATH|HOME|SHELL|USER|TZ|TMPDIR|LANG|LC_\\w+");
    private static final Pattern POSSIBLE_LOGIN =
            Pattern.compile("(?<=://)\\S*(?=@)|(?<=(?<!\\S)-p)(?:'[^']*'|\"[^\"]*\"|\\S+)");
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{\\w+}");
    private static final Pattern URL = Pattern.compile("([^:]+://)(?:[^/?#]*@)?([^/?#]*).*");
    private static final Pattern START_OF_VALUE =
            Pattern.compile("(?i)(?:pass(?:word)?|secret|token|key)[\\h:]|:(?!\\d{1,5}\\b)|=| -");
    private static final Pattern REJECTED_VALUE = Pattern.compile("(?s), not [\"\\[].*");

    /** The redactor that this one extends. A run in progress thus also masks the secrets that are added there later. */
    private final Optional<Redactor> base;

    private final Set<String> indexedCredentials = ConcurrentHashMap.newKeySet();

    private volatile SecretIndex secrets = SecretIndex.EMPTY;
    private volatile List<Secret> credentials = List.of();
    private volatile List<Substitution.Reference> references = List.of();

    /** @param environment the variables that jobs inherit */
    public Redactor(Configuration configuration, Map<String, String> environment) {
        this();
        remember(inVariables(environment));
        add(configuration);
    }

    /** Creates a redactor with no known secrets. */
    public Redactor() {
        base = Optional.empty();
    }

    private Redactor(Redactor base) {
        this.base = Optional.of(base);
    }

    /**
     * Returns a copy that also masks the secrets in these variables. Using a copy lets one run's secrets be discarded
     * when the run ends.
     */
    public Redactor with(Map<String, String> variables) {
        return withSecrets(inVariables(variables));
    }

    private static List<String> inVariables(Map<String, String> variables) {
        return variables.entrySet().stream()
                .flatMap(variable -> SecretRules.inVariable(variable.getKey(), variable.getValue()).stream())
                .toList();
    }

    /** A copy that also masks these secrets. */
    public Redactor withSecrets(Collection<String> more) {
        Redactor copy = new Redactor(this);
        copy.remember(more);
        return copy;
    }

    /**
     * Adds the secrets of a configuration, as after a reload. Earlier secrets stay masked because a running job may
     * still print them.
     */
    public void add(Configuration configuration) {
        remember(ConfiguredSecrets.of(configuration));
        credentials = ConfiguredSecrets.credentials(configuration);
        references = configuration.settings().references();
    }

    /** Adds a credential that became known without a reload. */
    void addCredential(Secret credential) {
        String value = credential.value();
        if (!indexedCredentials.contains(value)) {
            remember(List.of(value));
            indexedCredentials.add(value);
        }
    }

    /** Adds the secrets in the arguments of a command that is not configured. */
    public void addCommand(List<String> arguments) {
        remember(SecretRules.inCommand(arguments));
    }

    /** Adds secrets and their encoded forms. Output arrives line by line, so each line of a secret counts as a secret. */
    private synchronized void remember(Collection<String> more) {
        secrets = secrets.with(more.stream()
                .flatMap(secret -> Stream.of(secret, percentDecoded(secret), secret.replace("\\n", "\n"))
                        .distinct())
                .flatMap(String::lines)
                .map(String::strip)
                .filter(line -> line.length() >= SecretIndex.MIN_LENGTH && !SecretRules.isOrdinaryWord(line))
                .flatMap(line -> withJsonForms(line).distinct())
                .toList());
    }

    /**
     * The secret and its JSON-escaped forms. PHP's json_encode also escapes slashes and non-ASCII characters, unless
     * its flags turn that off.
     */
    private static Stream<String> withJsonForms(String secret) {
        String json = secret.replace("\\", "\\\\").replace("\"", "\\\"");
        String ascii = json.chars()
                .mapToObj(unit -> unit < 0x80
                        ? Character.toString(unit)
                        : "\\u" + HexFormat.of().toHexDigits((char) unit))
                .collect(Collectors.joining());
        return Stream.of(secret, json, ascii, json.replace("/", "\\/"), ascii.replace("/", "\\/"));
    }

    /**
     * Masks the known secrets, including their beginnings before an ellipsis, and the secrets in the login of any URL.
     */
    public String redact(String text) {
        return mask(text, findSecrets(text));
    }

    /**
     * Returns the length of the longest prefix of an unfinished line that can be masked without knowing the rest. The
     * text after that prefix could still turn out to be a secret.
     */
    public int maskableLength(String unfinished) {
        BitSet hidden = findSecrets(unfinished);
        Matcher login = UNFINISHED_LOGIN.matcher(unfinished);
        int length = login.find(Math.max(unfinished.lastIndexOf(' '), unfinished.lastIndexOf('"')) + 1)
                ? login.start()
                : unfinished.length();
        // One or two final dots may become the ellipsis after a secret that is cut short.
        String beforeDots = unfinished.replaceFirst("(?<!\\.)\\.{1,2}\\z", "");
        length = Math.min(length, startOfUnfinished(unfinished));
        int cut = beforeDots.equals(unfinished) ? length : startOfUnfinished(beforeDots);
        if (cut + SecretIndex.MIN_LENGTH <= beforeDots.length()) {
            length = Math.min(length, cut);
        }
        while (length > 0 && hidden.get(length - 1) && hidden.get(length)) {
            length--;
        }
        return length;
    }

    private int startOfUnfinished(String text) {
        int inherited = base.map(other -> other.startOfUnfinished(text)).orElse(text.length());
        return Math.min(inherited, secrets.startOfUnfinished(text));
    }

    /**
     * Returns the positions of all secrets in the text. They are all found before any is replaced, because they may
     * overlap.
     */
    private BitSet findSecrets(String text) {
        BitSet hidden = new BitSet();
        markKnownSecrets(text, hidden);
        SecretRules.urlLogins(text).forEach(span -> hidden.set(span.start(), span.end()));
        return hidden;
    }

    private void markKnownSecrets(String text, BitSet hidden) {
        credentials.forEach(this::addCredential);
        secrets.mark(text, hidden);
        base.ifPresent(other -> other.markKnownSecrets(text, hidden));
    }

    /**
     * Masks a command for display. Unlike {@link #redact}, this also hides short secrets and values that only might be
     * secret.
     */
    public List<String> command(List<String> arguments) {
        BitSet hidden = findSecrets(String.join(" ", arguments));
        hidden.or(likelySecrets(arguments));
        return eachArgument(arguments, hidden, this::restoreReferences);
    }

    /** Masks what looks like a secret in a command as it is written in a file. References to variables stay visible. */
    static List<String> writtenCommand(List<String> arguments) {
        String line = String.join(" ", arguments);
        BitSet hidden = likelySecrets(arguments);
        SecretRules.urlLogins(line).forEach(span -> hidden.set(span.start(), span.end()));
        REFERENCE.matcher(line).results().forEach(match -> hidden.clear(match.start(), match.end()));
        return eachArgument(arguments, hidden, Redactor::mask);
    }

    private static BitSet likelySecrets(List<String> arguments) {
        BitSet hidden = new BitSet();
        SecretRules.spansInCommand(arguments).forEach(span -> hidden.set(span.start(), span.end()));
        POSSIBLE_LOGIN
                .matcher(String.join(" ", arguments))
                .results()
                .forEach(match -> hidden.set(match.start(), match.end()));
        return hidden;
    }

    /** @param hidden positions in the arguments joined by single spaces */
    private static List<String> eachArgument(
            List<String> arguments, BitSet hidden, BiFunction<String, BitSet, String> show) {
        List<String> shown = new ArrayList<>();
        int start = 0;
        for (String argument : arguments) {
            shown.add(show.apply(argument, hidden.get(start, start + argument.length())));
            start += argument.length() + 1;
        }
        return shown;
    }

    /** Shows substituted values as ${NAME}, and masks the hidden parts around them. */
    private String restoreReferences(String argument, BitSet hidden) {
        for (Substitution.Reference reference : references) {
            String value = reference.value().value();
            int start = argument.indexOf(value);
            if (start >= 0
                    && value.length() >= SecretIndex.MIN_LENGTH
                    && !PUBLIC_VARIABLE.matcher(reference.name()).matches()) {
                int end = start + value.length();
                return restoreReferences(argument.substring(0, start), hidden.get(0, start)) + "${" + reference.name()
                        + "}" + restoreReferences(argument.substring(end), hidden.get(end, argument.length()));
            }
        }
        return mask(argument, hidden);
    }

    /**
     * Masks a variable's value for display, unless it is a well-known one such as PATH. Any other variable may hold a
     * secret, whatever its name.
     */
    static String variable(String name, String value) {
        return PUBLIC_VARIABLE.matcher(name).matches() ? value : MASK;
    }

    /** The scheme and host of a webhook or ping URL, whose other parts are credentials. */
    public static String webhook(String url) {
        Matcher parts = URL.matcher(url);
        return parts.matches() ? parts.group(1) + parts.group(2) + "/" + MASK : MASK;
    }

    /** A server's address without its login. The configuration hash depends on this form. */
    static String withoutLogin(String uri) {
        return uri.replaceFirst("//.*@", "//");
    }

    /**
     * Shortens an invalid key or value for an error message. It is cut where a secret could follow, as after
     * {@code password:}, in a URL or in an option.
     */
    public static String excerpt(String text) {
        Matcher start = START_OF_VALUE.matcher(text);
        return start.find() && start.end() < text.length() ? text.substring(0, start.end()) + "…" : text;
    }

    /** A configuration error without the text that it rejects, which could be a secret under the wrong key. */
    public static String withoutRejectedValue(String error) {
        return REJECTED_VALUE.matcher(error).replaceFirst("");
    }

    private static String mask(String text, BitSet hidden) {
        StringBuilder masked = new StringBuilder();
        int end = 0;
        for (int start = hidden.nextSetBit(0); start >= 0; start = hidden.nextSetBit(end)) {
            masked.append(text, end, start).append(MASK);
            end = hidden.nextClearBit(start);
        }
        return end == 0 ? text : masked.append(text, end, text.length()).toString();
    }

    private static String percentDecoded(String secret) {
        try {
            return ServerUri.decode(secret);
        } catch (IllegalArgumentException notEncoded) {
            return secret;
        }
    }
}
