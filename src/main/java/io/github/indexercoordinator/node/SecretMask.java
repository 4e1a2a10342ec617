package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.MysqlSettings;
import io.github.indexercoordinator.config.NotifySettings;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.config.ServerUri;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Hides the configured secrets in what a command prints. */
public final class SecretMask implements UnaryOperator<String> {
    /** Variables whose values are hidden; others hold words that are no secrets. */
    private static final Pattern SECRET = Pattern.compile("(?i)pass|pw|secret|token|key|credential|auth");

    private static final Pattern LOGIN = Pattern.compile("://[^:/]*:([^/]*)@");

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

    /** The password in {@code redis://user:password@host}, both encoded and decoded. */
    private static Stream<String> passwordIn(String address) {
        Matcher login = LOGIN.matcher(address);
        return login.find()
                ? Stream.of(login.group(1), ServerUri.parse(address).password().value())
                : Stream.empty();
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
