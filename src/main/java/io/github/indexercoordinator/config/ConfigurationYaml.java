package io.github.indexercoordinator.config;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Prints the effective configuration as YAML, with secrets masked. */
public final class ConfigurationYaml {
    private final Configuration configuration;
    private final Redactor redactor;

    public ConfigurationYaml(Configuration configuration, Redactor redactor) {
        this.configuration = configuration;
        this.redactor = redactor;
    }

    public String render() {
        Map<String, Object> root = section("", "");
        root.put(Schema.NODE.path(), configuration.node());
        if (configuration.mysql().isEmpty()) {
            root.remove("mysql");
        }
        if (configuration.door().isEmpty()) {
            root.put("door", Map.of(Schema.DOOR_SOCKET.name(), ""));
        }
        return new PrintableYaml().dump(root);
    }

    private Map<String, Object> section(String schemaPath, String prefix) {
        Map<String, Object> entries = new LinkedHashMap<>();
        if (schemaPath.equals(Schema.INDEXERS)) {
            configuration.indexers().forEach((id, job) -> entries.put(id, job(job)));
            return entries;
        }
        for (String name : Schema.namesIn(schemaPath)) {
            String path = prefix + name;
            if (isDecidedPerJob(path)) {
                continue;
            }
            if (path.equals(Schema.SHELL.inDefaults().path())
                    && !configuration.settings().isGiven(Schema.SHELL.inDefaults())) {
                continue; // Unset does not mean sh. Each job shows its effective value.
            }
            if (path.equals(Schema.REDIS_URIS.path())
                    && configuration.redis().uris().isEmpty()) {
                continue; // An empty list would be invalid in a file.
            }
            EffectiveSettings.Setting setting =
                    configuration.settings().byPath().get(path);
            entries.put(name, setting == null ? section(path, path + ".") : value(name, setting));
        }
        return entries;
    }

    /** Whether this key is unset, and its default depends on the job. Each job then shows its effective value. */
    private boolean isDecidedPerJob(String path) {
        return Stream.of(Schema.LOCK_EARLY_TAKEOVER, Schema.ON_INTERRUPT.inDefaults())
                .anyMatch(key ->
                        key.path().equals(path) && !configuration.settings().isGiven(key));
    }

    private Map<String, Object> job(IndexerSettings job) {
        Map<String, Object> entries = section(Schema.ANY_INDEXER, Schema.INDEXERS + "." + job.id() + ".");
        entries.put(Schema.COMMAND.name(), command(job.command()));
        entries.put(Schema.ENVIRONMENT.name(), variables(job.environment()));
        if (configuration
                .magento()
                .filter(shop -> shop.catalogFollowers().contains(job.id()))
                .isPresent()) {
            entries.put(Schema.GROUP.name(), job.groups());
        }
        return entries;
    }

    private Object value(String name, EffectiveSettings.Setting setting) {
        Object value = setting.value();
        boolean isSchedule = name.equals(Schema.SCHEDULE.name()) || name.equals(Schema.EXPECT_SCHEDULE.name());
        if (value instanceof List<?> list && (!isSchedule || list.size() > 1)) {
            return name.equals(Schema.COMMAND.name())
                    ? command(list)
                    : list.stream().map(this::item).toList();
        }
        if (value instanceof Map<?, ?> map) {
            return variables(map);
        }
        if (value instanceof Optional<?> optional && optional.orElse(null) instanceof Integer number) {
            return number;
        }
        if (value instanceof Boolean || value instanceof Integer || value.equals("")) {
            return value;
        }
        String text = setting.text().replaceFirst("(?s)^\"(.*)\"$", "$1");
        return SecretRules.inPlainSetting(text).isEmpty() ? text : Redactor.excerpt(text);
    }

    private Object item(Object item) {
        if (item instanceof Integer) {
            return item;
        }
        if (item instanceof Duration delay) {
            return Durations.show(delay);
        }
        return item instanceof NotifySettings.Target target ? target(target) : Redactor.withoutLogin(item.toString());
    }

    private Map<String, Object> target(NotifySettings.Target target) {
        Map<String, Object> keys = new LinkedHashMap<>(destination(target));
        if (target instanceof NotifySettings.Webhook webhook
                && !webhook.headers().isEmpty()) {
            Map<String, Object> headers = new TreeMap<>(webhook.headers());
            headers.replaceAll((name, value) -> Redactor.MASK);
            keys.put("headers", headers);
        }
        if (!target.filter().jobs().isEmpty()) {
            keys.put("jobs", target.filter().jobs());
        }
        if (target.filter().onlyCritical()) {
            keys.put("severity", "critical");
        }
        return keys;
    }

    private Map<String, Object> destination(NotifySettings.Target target) {
        if (target instanceof NotifySettings.Mail mail) {
            String server = Redactor.withoutLogin(mail.uri().value());
            Map<String, Object> keys = new TreeMap<>(Map.of("uri", server, "from", mail.from(), "to", mail.to()));
            keys.putAll(
                    Map.of("tls", mail.tls().name().toLowerCase(Locale.ROOT), "ca", mail.ca(), "helo", mail.helo()));
            return Map.of("mail", keys);
        }
        if (target instanceof NotifySettings.Command program) {
            return Map.of("command", command(program.arguments()));
        }
        return Map.of(target instanceof NotifySettings.Slack ? "slack" : "webhook", Redactor.MASK);
    }

    private static Map<Object, Object> variables(Map<?, ?> variables) {
        Map<Object, Object> masked = new LinkedHashMap<>(variables);
        masked.replaceAll((name, value) -> Redactor.variable(name.toString(), value.toString()));
        return masked;
    }

    private List<String> command(List<?> arguments) {
        return redactor.command(arguments.stream().map(Object::toString).toList());
    }
}
