package io.github.indexercoordinator.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;

/** Prints the effective configuration as YAML, with secrets masked. */
public final class ConfigurationYaml {
    private static final String MASK = "***";
    private static final int SHORTEST_MASKED_VALUE = 4;
    /** Any other variable may hold a secret, whatever its name. */
    private static final Pattern PUBLIC_VARIABLE = Pattern.compile("PATH|HOME|SHELL|USER|TZ|TMPDIR|LANG|LC_\\w+");

    private static final String SECRET_NAME = "(?:pass(?:word|wd)?|pwd|secret|token|key)";
    private static final Pattern SECRET_OPTION = Pattern.compile("(?i)--[\\w-]*" + SECRET_NAME);
    private static final Pattern INLINE_SECRET = Pattern.compile(
            "((?i:" + SECRET_NAME + "=|-" + SECRET_NAME + " |bearer )|(?<!\\S)-p)(?:'[^']*'|\"[^\"]*\"|\\S+)");

    private final Configuration configuration;
    private final UnaryOperator<String> knownSecrets;

    /** @param knownSecrets masks the configured passwords wherever they appear in a command */
    public ConfigurationYaml(Configuration configuration, UnaryOperator<String> knownSecrets) {
        this.configuration = configuration;
        this.knownSecrets = knownSecrets;
    }

    /** A job's command on one line, masked in the same way. */
    public String commandLine(IndexerSettings job) {
        return String.join(" ", command(job.command()));
    }

    public String render() {
        Map<String, Object> root = section("", "");
        root.put(Schema.NODE.path(), configuration.node());
        if (configuration.mysql().isEmpty()) {
            root.remove("mysql");
        }
        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        options.setSplitLines(false);
        options.setDereferenceAliases(true);
        options.setNonPrintableStyle(DumperOptions.NonPrintableStyle.ESCAPE);
        return new Yaml(options).dump(root);
    }

    private Map<String, Object> section(String schemaPath, String prefix) {
        Map<String, Object> entries = new LinkedHashMap<>();
        if (schemaPath.equals(Schema.INDEXERS)) {
            configuration.indexers().forEach((id, job) -> entries.put(id, job(job)));
            return entries;
        }
        for (String name : Schema.namesIn(schemaPath)) {
            String path = prefix + name;
            EffectiveSettings.Setting setting =
                    configuration.settings().byPath().get(path);
            entries.put(name, setting == null ? section(path, path + ".") : value(name, setting));
        }
        return entries;
    }

    private Map<String, Object> job(IndexerSettings job) {
        Map<String, Object> entries = section(Schema.ANY_INDEXER, Schema.INDEXERS + "." + job.id() + ".");
        entries.put(Schema.COMMAND.name(), command(job.command()));
        entries.put(Schema.ENVIRONMENT.name(), variables(job.environment()));
        return entries;
    }

    private Object value(String name, EffectiveSettings.Setting setting) {
        Object value = setting.value();
        if (value instanceof List<?> list) {
            return name.equals(Schema.COMMAND.name())
                    ? command(list)
                    : list.stream().map(this::item).toList();
        }
        if (value instanceof Map<?, ?> map) {
            return variables(map);
        }
        if (value instanceof Boolean || value instanceof Integer || value.equals("")) {
            return value;
        }
        return setting.text().replaceFirst("(?s)^\"(.*)\"$", "$1");
    }

    private Object item(Object item) {
        if (item instanceof Duration delay) {
            return Durations.show(delay);
        }
        return item instanceof NotifySettings.Target target
                ? target(target)
                : StoreUri.withoutCredentials(item.toString());
    }

    private Map<String, Object> target(NotifySettings.Target target) {
        if (target instanceof NotifySettings.Mail mail) {
            String server = StoreUri.withoutCredentials(mail.uri().value());
            return Map.of("mail", new TreeMap<>(Map.of("uri", server, "from", mail.from(), "to", mail.to())));
        }
        if (target instanceof NotifySettings.Command program) {
            return Map.of("command", command(program.arguments()));
        }
        return Map.of(target instanceof NotifySettings.Slack ? "slack" : "webhook", MASK);
    }

    private static Map<Object, Object> variables(Map<?, ?> variables) {
        Map<Object, Object> masked = new LinkedHashMap<>(variables);
        masked.replaceAll(
                (name, value) -> PUBLIC_VARIABLE.matcher(name.toString()).matches() ? value : MASK);
        return masked;
    }

    private List<String> command(List<?> arguments) {
        List<String> masked = new ArrayList<>();
        String previous = "";
        for (Object argument : arguments) {
            masked.add(SECRET_OPTION.matcher(previous).matches() ? MASK : argument(argument.toString()));
            previous = argument.toString();
        }
        return masked;
    }

    private String argument(String argument) {
        String masked = argument;
        for (Substitution.Reference reference : configuration.settings().references()) {
            String value = reference.value().value();
            if (value.length() >= SHORTEST_MASKED_VALUE
                    && !PUBLIC_VARIABLE.matcher(reference.name()).matches()) {
                masked = masked.replace(value, "${" + reference.name() + "}");
            }
        }
        masked = knownSecrets.apply(masked).replaceAll("://\\S*@", "://" + MASK + "@");
        return INLINE_SECRET.matcher(masked).replaceAll("$1" + MASK);
    }
}
