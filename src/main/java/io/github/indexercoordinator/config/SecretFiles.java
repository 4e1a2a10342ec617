package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.yaml.InvalidValueException;
import io.github.indexercoordinator.config.yaml.Place;
import io.github.indexercoordinator.config.yaml.YamlParser;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/** Finds the files of a configuration that contain secrets. */
public final class SecretFiles {
    /** The settings whose value is the path of a file that contains a secret. */
    static final List<Key<String>> KEYS = List.of(
            Schema.REDIS_PASSWORD_FILE,
            Schema.SENTINEL_PASSWORD_FILE,
            Schema.MYSQL_PASSWORD_FILE,
            Schema.HTTP_TOKEN_FILE,
            Schema.REDIS_TLS_KEY,
            Schema.SENTINEL_TLS_KEY,
            Schema.MYSQL_TLS_KEY);

    private static final Pattern REFERENCE = Pattern.compile("\\$\\{\\w+(:-)?}");

    private SecretFiles() {}

    /**
     * Returns the files that contain secrets. A configuration file counts only if a secret is written in it, as opposed
     * to coming from a variable or env.php.
     */
    public static Set<Path> of(Configuration configuration) {
        Set<Path> files = new LinkedHashSet<>();
        try {
            for (ConfigurationFile file : configuration.settings().sources()) {
                if (containsSecret("", YamlParser.parse(file.text(), Place.file(file.path())), new HashSet<>())) {
                    files.add(file.path());
                }
            }
        } catch (InvalidValueException e) {
            throw new IllegalStateException("a loaded configuration is valid YAML", e);
        }
        for (Key<String> key : KEYS) {
            EffectiveSettings.Setting setting =
                    configuration.settings().byPath().get(key.path());
            if (setting != null && setting.value() instanceof String name && !name.isEmpty()) {
                files.add(configuration.file().resolveSibling(name));
            }
        }
        return files;
    }

    private static boolean containsSecret(String key, Node node, Set<Node> visited) {
        if (node instanceof ScalarNode scalar) {
            return anyLiteral(
                    switch (key) {
                        case "ping", "slack" -> List.of(scalar.getValue());
                        case "key" -> List.of(); // tls.key is a path
                        default -> SecretRules.inVariable(key, scalar.getValue());
                    });
        }
        if (!visited.add(node)) {
            return false;
        }
        if (node instanceof SequenceNode list) {
            return anyLiteral(SecretRules.inCommand(
                            list.getValue().stream().map(SecretFiles::text).toList()))
                    || list.getValue().stream().anyMatch(item -> containsSecret("", item, visited));
        }
        return node instanceof MappingNode map
                && map.getValue().stream()
                        .anyMatch(entry -> containsSecret(text(entry.getKeyNode()), entry.getValueNode(), visited));
    }

    private static boolean anyLiteral(List<String> secrets) {
        return secrets.stream()
                .anyMatch(secret ->
                        !secret.isEmpty() && !REFERENCE.matcher(secret).find());
    }

    private static String text(Node node) {
        return node instanceof ScalarNode scalar ? scalar.getValue() : "";
    }
}
