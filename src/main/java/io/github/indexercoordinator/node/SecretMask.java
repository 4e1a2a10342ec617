package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.MysqlSettings;
import io.github.indexercoordinator.config.Secret;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Hides the configured secrets in what a command prints. */
final class SecretMask implements UnaryOperator<String> {
    /** Variables whose values are hidden; others hold words that are no secrets. */
    private static final Pattern SECRET = Pattern.compile("(?i)pass|pw|secret|token|key|credential|auth");

    // Hiding a shorter one would shred ordinary words.
    private static final int SHORTEST = 4;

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

    static SecretMask of(Configuration configuration) {
        Stream<Secret> keys = Stream.concat(
                Stream.of(configuration.redis().password(), configuration.http().token()),
                configuration.mysql().map(MysqlSettings::password).stream());
        Stream<String> inAddresses = Stream.concat(
                        configuration.redis().uris().stream(), configuration.mysql().map(MysqlSettings::uri).stream())
                .flatMap(SecretMask::passwordIn);
        Stream<String> variables = configuration.indexers().values().stream()
                .flatMap(indexer -> indexer.environment().entrySet().stream())
                .filter(variable -> SECRET.matcher(variable.getKey()).find())
                .map(Map.Entry::getValue);
        return new SecretMask(
                Stream.concat(keys, Stream.concat(inAddresses, variables).map(Secret::new))
                        .toList());
    }

    /** What {@code redis://user:password@host} holds, as it is written there and as it is meant. */
    private static Stream<String> passwordIn(String address) {
        String user = Objects.requireNonNullElse(URI.create(address).getRawUserInfo(), "");
        String password = user.contains(":") ? user.substring(user.indexOf(':') + 1) : "";
        // A plus is no blank in an address, as it is in a form.
        return Stream.of(password, URLDecoder.decode(password.replace("+", "%2B"), StandardCharsets.UTF_8));
    }

    @Override
    public String apply(String line) {
        String masked = line;
        for (Secret secret : secrets) {
            String now = secret.value();
            masked = now.length() < SHORTEST ? masked : masked.replace(now, "***");
        }
        return masked;
    }
}
