package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.yaml.InvalidValueException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Replaces {@code ${NAME}} and {@code ${NAME:-default}} with environment variables, and records each reference. As in a
 * shell, the default applies if the variable is unset or empty.
 */
final class Substitution {
    private static final Pattern REFERENCE =
            Pattern.compile("\\$\\$\\{|\\$\\{(?:(?<name>[A-Za-z_][A-Za-z0-9_]*)(?::-(?<default>[^}]*))?})?");

    private final Map<String, String> environment;
    private final Map<String, List<Reference>> byPath = new LinkedHashMap<>();

    /**
     * One use of a variable.
     *
     * @param path the key in whose value it appears
     * @param value the variable's value; if that is unset or empty and the name suggests a secret, the default, so that
     *     it gets masked
     * @param resolved false if the variable is not set and has no default
     */
    record Reference(String path, String name, Secret value, boolean resolved) {
        List<String> secrets() {
            return SecretRules.inVariable(name, value.value());
        }
    }

    Substitution(Map<String, String> environment) {
        this.environment = environment;
    }

    /** Replaces the references in a key's value. Unresolved references stay as written. */
    String apply(String path, String text) throws InvalidValueException {
        Matcher reference = REFERENCE.matcher(text);
        StringBuilder result = new StringBuilder();
        while (reference.find()) {
            reference.appendReplacement(result, Matcher.quoteReplacement(value(path, reference)));
        }
        return reference.appendTail(result).toString();
    }

    /** Records references that were replaced in a different file as references of the key with this path. */
    void adopt(List<Reference> others, String path) {
        others.forEach(other -> add(new Reference(path, other.name(), other.value(), other.resolved())));
    }

    private void add(Reference reference) {
        byPath.computeIfAbsent(reference.path(), first -> new ArrayList<>()).add(reference);
    }

    List<Reference> references() {
        return byPath.values().stream().flatMap(List::stream).toList();
    }

    List<Reference> referencesIn(String path) {
        return List.copyOf(byPath.getOrDefault(path, List.of()));
    }

    /** The names of all referenced variables. */
    Set<String> used() {
        return references().stream().map(Reference::name).collect(Collectors.toSet());
    }

    private String value(String path, Matcher reference) throws InvalidValueException {
        if (reference.group().equals("$${")) {
            return "${";
        }
        String name = reference.group("name");
        if (name == null) {
            throw new InvalidValueException(
                    "\"${\" must start ${NAME} or ${NAME:-default}; write $${ for a literal ${");
        }
        String value = environment.getOrDefault(name, "");
        String fallback = reference.group("default");
        boolean resolved = environment.containsKey(name) || fallback != null;
        if (value.isEmpty() && fallback != null && SecretRules.isSecretName(name)) {
            value = fallback;
        }
        add(new Reference(path, name, new Secret(value), resolved));
        if (!resolved) {
            return reference.group();
        }
        return value.isEmpty() && fallback != null ? fallback : value;
    }
}
