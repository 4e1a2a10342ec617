package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.MysqlSettings;
import io.github.indexercoordinator.config.NotifySettings;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.config.ServerUri;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Hides the configured secrets in what a command prints. */
public final class SecretMask implements UnaryOperator<String> {
    /** Variables whose values are hidden; others hold words that are no secrets. */
    private static final Pattern SECRET = Pattern.compile("(?i)pass|pw|secret|token|key|credential|auth");

    // Hiding a shorter one would shred ordinary words.
    private static final int SHORTEST = 4;
    private static final int LONGEST_IN_ADDRESS = 256;

    private final Map<String, Pattern> encodings = new ConcurrentHashMap<>();
    private volatile List<Secret> secrets;

    private SecretMask(List<Secret> secrets) {
        this.secrets = secrets;
    }

    /** Adds the secrets of each reload. Earlier secrets stay masked because a running job may still print them. */
    static SecretMask following(LiveConfiguration live) {
        SecretMask mask = of(live.current());
        live.onChange(next -> mask.add(of(next).secrets));
        return mask;
    }

    private synchronized void add(List<Secret> more) {
        secrets = Stream.concat(secrets.stream(), more.stream()).distinct().toList();
    }

    public static SecretMask of(Configuration configuration) {
        Stream<Secret> keys = Stream.concat(
                Stream.of(
                        configuration.redis().password(),
                        configuration.redis().sentinel().password(),
                        configuration.http().token()),
                configuration.mysql().map(MysqlSettings::password).stream());
        Stream<String> inAddresses = Stream.concat(
                        configuration.redis().uris().stream(), configuration.mysql().map(MysqlSettings::uri).stream())
                .flatMap(SecretMask::passwordIn);
        Stream<String> variables = configuration.indexers().values().stream()
                .flatMap(indexer -> indexer.environment().entrySet().stream())
                .filter(variable -> SECRET.matcher(variable.getKey()).find())
                .map(Map.Entry::getValue);
        Stream<Secret> pings = configuration.indexers().values().stream()
                .map(job -> job.policy().ping());
        Stream<Secret> targets =
                configuration.notifications().targets().stream().map(SecretMask::secretOf);
        return new SecretMask(Stream.of(pings, targets, keys, inAddresses.map(Secret::new), variables.map(Secret::new))
                .flatMap(Function.identity())
                .filter(Secret::present)
                .toList());
    }

    private static Secret secretOf(NotifySettings.Target target) {
        if (target instanceof NotifySettings.Webhook webhook) {
            return webhook.url();
        }
        if (target instanceof NotifySettings.Slack slack) {
            return slack.url();
        }
        return target instanceof NotifySettings.Mail mail
                ? ServerUri.parse(mail.uri().value()).password()
                : Secret.NONE;
    }

    private static Stream<String> passwordIn(String address) {
        return address.contains("@")
                ? Stream.of(ServerUri.parse(address).password().value())
                : Stream.empty();
    }

    /** Matches a secret with any of its punctuation percent-encoded, as it appears in an address. */
    private static Pattern percentEncoded(String secret) {
        HexFormat escapes = HexFormat.of().withPrefix("%");
        return Pattern.compile(secret.codePoints()
                .mapToObj(Character::toString)
                .map(character -> character.matches("[A-Za-z0-9]")
                        ? character
                        : "(?:(?i:" + escapes.formatHex(character.getBytes(StandardCharsets.UTF_8)) + ")|"
                                + Pattern.quote(character) + ")")
                .collect(Collectors.joining()));
    }

    @Override
    public String apply(String line) {
        String masked = line;
        for (Secret secret : secrets) {
            String now = secret.value();
            if (now.length() >= SHORTEST) {
                masked = masked.contains("%") && now.length() <= LONGEST_IN_ADDRESS
                        ? encodings
                                .computeIfAbsent(now, SecretMask::percentEncoded)
                                .matcher(masked)
                                .replaceAll("***")
                        : masked.replace(now, "***");
            }
        }
        return masked;
    }
}
