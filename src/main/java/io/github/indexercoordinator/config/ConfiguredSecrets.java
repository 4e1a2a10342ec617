package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.command.ShellLine;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists the secrets in a configuration. A new setting that holds a secret must be added here. */
final class ConfiguredSecrets {
    private static final Pattern URL_WITH_PATH = Pattern.compile("https?://[^\\s'\"/?]+[/?][^\\s'\"]+");

    private static final Pattern REFERENCE = Pattern.compile("\\$\\{(\\w++)(?::-([^${}]*+))?}");

    private ConfiguredSecrets() {}

    /**
     * The lock stores' passwords and the HTTP token. The passwords can change without a reload if they are read from a
     * file, so the secrets are returned instead of their current values.
     */
    static List<Secret> credentials(Configuration configuration) {
        return List.of(
                configuration.redis().password(),
                configuration.redis().sentinel().password(),
                configuration.mysql().map(MysqlSettings::password).orElse(Secret.NONE),
                configuration.http().token());
    }

    static Set<String> of(Configuration configuration) {
        Set<String> secrets = new HashSet<>();
        credentials(configuration).forEach(secret -> secrets.add(secret.value()));
        configuration.settings().envPhpSecrets().forEach(secret -> secrets.add(secret.value()));
        configuration.redis().uris().forEach(uri -> secrets.add(passwordIn(uri)));
        configuration.mysql().ifPresent(mysql -> secrets.add(passwordIn(mysql.uri())));
        configuration.notifications().targets().forEach(target -> secrets.addAll(of(target)));
        configuration.settings().references().forEach(reference -> secrets.addAll(reference.secrets()));
        Map<String, String> inherited = new HashMap<>();
        configuration.settings().references().stream()
                .filter(reference -> reference.role() == Substitution.Role.LEFT_TO_SHELL)
                .forEach(reference ->
                        inherited.put(reference.name(), reference.value().value()));
        for (IndexerSettings job : configuration.indexers().values()) {
            secrets.addAll(ofUrl(job.policy().ping()));
            secrets.addAll(SecretRules.inCommand(job.command()));
            secrets.addAll(inExpandedLine(job, inherited));
            job.environment().forEach((name, value) -> secrets.addAll(SecretRules.inVariable(name, value)));
        }
        for (EffectiveSettings.Setting setting :
                configuration.settings().byPath().values()) {
            if (setting.value() instanceof String text) {
                secrets.addAll(SecretRules.inPlainSetting(text));
            }
        }
        return secrets;
    }

    /** The values that are secret because of their place in a shell line, as in {@code mysql -p"${DB}"}. */
    private static List<String> inExpandedLine(IndexerSettings job, Map<String, String> inherited) {
        String line = ShellLine.in(job.command()).orElse("");
        String expanded = REFERENCE.matcher(line).replaceAll(found -> {
            String value = inherited.getOrDefault(found.group(1), "");
            String fallback = found.group(2) == null ? found.group() : found.group(2);
            return Matcher.quoteReplacement(value.isEmpty() ? fallback : value);
        });
        return expanded.equals(line) ? List.of() : SecretRules.inCommand(List.of(expanded));
    }

    private static List<String> of(NotifySettings.Target target) {
        if (target instanceof NotifySettings.Webhook webhook) {
            Stream<String> headers = webhook.headers().entrySet().stream()
                    // The last word is the credential, also after a scheme such as Bearer.
                    .flatMap(header ->
                            SecretRules.inVariable(
                                    header.getKey(), header.getValue().value().replaceFirst(".* ", ""))
                                    .stream());
            return Stream.concat(ofUrl(webhook.url()).stream(), headers).toList();
        }
        if (target instanceof NotifySettings.Slack slack) {
            return ofUrl(slack.url());
        }
        if (target instanceof NotifySettings.Mail mail) {
            return List.of(passwordIn(mail.uri().value()));
        }
        List<String> command = ((NotifySettings.Command) target).arguments();
        // A URL in a notification command is treated as a webhook URL, which is a credential.
        Stream<String> urls =
                URL_WITH_PATH.matcher(String.join(" ", command)).results().map(MatchResult::group);
        return Stream.concat(urls, SecretRules.inCommand(command).stream()).toList();
    }

    private static List<String> ofUrl(Secret url) {
        return url.present() ? SecretRules.inVariable("webhook", url.value()) : List.of();
    }

    private static String passwordIn(String uri) {
        return uri.contains("@") ? ServerUri.parse(uri).password().value() : "";
    }
}
