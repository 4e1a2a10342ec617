package io.github.indexercoordinator.config;

import java.net.URL;
import java.nio.charset.StandardCharsets;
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

    /** The minimum length of a masked secret. Masking shorter values would garble ordinary words. */
    private static final int MIN_LENGTH = 4;
    /**
     * The maximum length of a secret that is also matched in percent-encoded form. Longer patterns could overflow the
     * stack of the regex engine.
     */
    private static final int MAX_ENCODED_LENGTH = 256;

    private static final Pattern ELLIPSIS = Pattern.compile("\\.{3,}+|…");
    private static final int MAX_CUT_LENGTH = 128;

    /** The length of one percent-encoded character: up to three bytes, each as {@code %XX}. */
    private static final int MAX_ESCAPE_LENGTH = 9;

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

    private final Set<String> secrets = ConcurrentHashMap.newKeySet();
    private final Map<String, Pattern> encodings = new ConcurrentHashMap<>();
    /**
     * Credentials that became known without a reload, such as a new password in {@code env.php}. The set is shared with
     * this redactor's copies, so that a run in progress masks them too.
     */
    private volatile Set<String> laterCredentials = ConcurrentHashMap.newKeySet();

    private volatile List<Secret> credentials = List.of();
    private volatile List<Substitution.Reference> references = List.of();

    /** @param environment the variables that jobs inherit */
    public Redactor(Configuration configuration, Map<String, String> environment) {
        environment.forEach((name, value) -> SecretRules.inVariable(name, value).forEach(this::remember));
        add(configuration);
    }

    /** Creates a redactor with no known secrets. */
    public Redactor() {}

    /**
     * Returns a copy that also masks the secrets in these variables. Using a copy lets one run's secrets be discarded
     * when the run ends.
     */
    public Redactor with(Map<String, String> variables) {
        return withSecrets(variables.entrySet().stream()
                .flatMap(variable -> SecretRules.inVariable(variable.getKey(), variable.getValue()).stream())
                .toList());
    }

    /** A copy that also masks these secrets. */
    public Redactor withSecrets(Collection<String> more) {
        Redactor copy = new Redactor();
        copy.secrets.addAll(secrets);
        copy.credentials = credentials;
        copy.laterCredentials = laterCredentials;
        more.forEach(copy::remember);
        return copy;
    }

    /**
     * Adds the secrets of a configuration, as after a reload. Earlier secrets stay masked because a running job may
     * still print them.
     */
    public void add(Configuration configuration) {
        ConfiguredSecrets.of(configuration).forEach(this::remember);
        credentials = ConfiguredSecrets.credentials(configuration);
        references = configuration.settings().references();
    }

    /** Adds a credential that became known without a reload. */
    void addCredential(Secret credential) {
        laterCredentials.add(credential.value());
    }

    /** Adds the secrets in the arguments of a command that is not configured. */
    public void addCommand(List<String> arguments) {
        SecretRules.inCommand(arguments).forEach(this::remember);
    }

    /**
     * Adds a secret and its encoded forms. Output arrives line by line, so each line of a secret counts as a secret.
     */
    private void remember(String secret) {
        Stream.of(secret, percentDecoded(secret), secret.replace("\\n", "\n"))
                .flatMap(String::lines)
                .map(String::strip)
                .filter(line -> line.length() >= MIN_LENGTH && !SecretRules.isOrdinaryWord(line))
                .flatMap(Redactor::withJsonForms)
                .forEach(secrets::add);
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
        for (String secret : secrets) {
            length = Math.min(length, startOfUnfinished(secret, unfinished));
            int cut = beforeDots.equals(unfinished) ? length : startOfUnfinished(secret, beforeDots);
            length = cut + MIN_LENGTH <= beforeDots.length() ? Math.min(length, cut) : length;
        }
        while (length > 0 && hidden.get(length - 1) && hidden.get(length)) {
            length--;
        }
        return length;
    }

    /**
     * If the text ends with the beginning of this secret, returns the index where that starts. Otherwise returns the
     * text's length.
     */
    private int startOfUnfinished(String secret, String text) {
        boolean mayBeEncoded = secret.length() <= MAX_ENCODED_LENGTH && (text.contains("%") || text.contains("+"));
        Optional<Matcher> encoded = mayBeEncoded
                ? Optional.of(encodings
                        .computeIfAbsent(secret, Redactor::percentEncoded)
                        .matcher(text))
                : Optional.empty();
        int longest = secret.length() * (mayBeEncoded ? MAX_ESCAPE_LENGTH : 1);
        for (int start = Math.max(0, text.length() - longest); start < text.length(); start++) {
            int rest = text.length() - start;
            if ((rest < secret.length() && text.regionMatches(start, secret, 0, rest))
                    || (encoded.isPresent()
                            && !encoded.get().region(start, text.length()).lookingAt()
                            && encoded.get().hitEnd())) {
                return start;
            }
        }
        return text.length();
    }

    /**
     * Returns the positions of all secrets in the text. They are all found before any is replaced, because they may
     * overlap.
     */
    private BitSet findSecrets(String text) {
        for (Secret credential : credentials) {
            if (credential.present() && !secrets.contains(credential.value())) {
                remember(credential.value());
            }
        }
        for (String credential : laterCredentials) {
            if (!secrets.contains(credential)) {
                remember(credential);
            }
        }
        BitSet hidden = new BitSet();
        boolean hasPercent = text.contains("%");
        boolean hasPlus = text.contains("+");
        for (String secret : secrets) {
            for (int at = text.indexOf(secret); at >= 0; at = text.indexOf(secret, at + 1)) {
                hidden.set(at, at + secret.length());
            }
            boolean mayBeEncoded = hasPercent || (hasPlus && secret.contains(" "));
            if (mayBeEncoded && secret.length() <= MAX_ENCODED_LENGTH) {
                encodings
                        .computeIfAbsent(secret, Redactor::percentEncoded)
                        .matcher(text)
                        .results()
                        .forEach(match -> hidden.set(match.start(), match.end()));
            }
        }
        SecretRules.urlLogins(text).forEach(span -> hidden.set(span.start(), span.end()));
        if (text.contains("...") || text.contains("…")) {
            ELLIPSIS.matcher(text).results().forEach(dots -> hideCutSecrets(text, dots.start(), hidden));
        }
        return hidden;
    }

    /**
     * Marks the truncated secrets that end at this index, where an ellipsis starts. A stack trace shows the start of a
     * long argument, such as PHP's {@code 'fifteen-letters...'}.
     */
    private void hideCutSecrets(String text, int end, BitSet hidden) {
        for (int start = Math.max(0, end - MAX_CUT_LENGTH); start <= end - MIN_LENGTH; start++) {
            if (start == 0 || !Character.isLetterOrDigit(text.charAt(start - 1))) {
                for (String secret : secrets) {
                    if (text.regionMatches(start, secret, 0, end - start)) {
                        hidden.set(start, end);
                    }
                }
            }
        }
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
                    && value.length() >= MIN_LENGTH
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

    /** Matches a secret with any of its punctuation percent-encoded, as in an address. A space may be a plus sign. */
    private static Pattern percentEncoded(String secret) {
        HexFormat escapes = HexFormat.of().withPrefix("%");
        return Pattern.compile(secret.codePoints()
                .mapToObj(Character::toString)
                .map(character -> character.matches("[A-Za-z0-9]")
                        ? character
                        : "(?:(?i:" + escapes.formatHex(character.getBytes(StandardCharsets.UTF_8)) + ")|"
                                + (character.equals(" ") ? "[ +]" : Pattern.quote(character)) + ")")
                .collect(Collectors.joining()));
    }
}
