package io.github.indexercoordinator.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Rejects the empty environment variables that clear a setting. Compose, Helm and CI templates turn a missing value into
 * an empty variable. Ignoring such a variable would be unsafe too: a node that changes its namespace runs jobs twice.
 *
 * @param load loads the settings again with a different environment
 */
record EmptyVariables(
        Values values,
        Purpose purpose,
        Map<String, String> environment,
        Function<Map<String, String>, EffectiveSettings> load) {
    /** Logins may be empty, and a missing one is noticed. The values of {@code env} belong to the job. */
    private static final Set<String> EXEMPT =
            Set.of("username", "password", "passwordFile", "token", "tokenFile", Schema.ENVIRONMENT.name());

    private static final Set<Key<?>> SELECT_LOCKS = Set.of(Schema.NAMESPACE, Schema.LOCK_KEY_PREFIX, Schema.MYSQL_URI);

    /** Call this after all values have been read. */
    void check(EffectiveSettings settings, Collection<String> jobs) {
        checkWholeValues(settings.references());
        if (environment.entrySet().stream()
                .anyMatch(variable -> variable.getKey().startsWith(Schema.VARIABLE_PREFIX)
                        && variable.getValue().isBlank())) {
            checkOverrides(settings, jobs);
        }
    }

    /** Checks the values in files that consist only of empty variables, unless something overrides them. */
    private void checkWholeValues(List<Substitution.Reference> references) {
        List<Substitution.Reference> empty = references.stream()
                .filter(reference -> reference.role() == Substitution.Role.WHOLE_EMPTY_VALUE)
                .filter(reference -> !values.place(reference.path()).isVariable())
                .toList();
        List<String> invalid = empty.stream()
                .map(Substitution.Reference::path)
                .filter(path -> !values.areValid(path))
                .toList();
        for (Substitution.Reference reference : empty) {
            Key<?> key = Schema.keyAt(reference.path()).orElseThrow();
            String name = reference.name();
            String start = "environment variable " + name + " is empty";
            if (invalid.contains(reference.path())) {
                values.fault(reference.path(), start + "; give it a value, or write ${" + name + ":-default}");
            } else if (!EXEMPT.contains(key.name())
                    && !(key.equals(Schema.NOTIFY_TARGETS) && SecretRules.isSecretName(name))) {
                String line = (values.isScalar(reference.path()) ? key.name() + ": " : "") + "\"${" + name + ":-}\"";
                reject(key, reference.path(), start + "; to keep the empty value, write " + line, "give it a value");
            }
        }
    }

    /**
     * Checks the empty {@code COORDINATOR_*} variables. A setting can come from a file, from code, from Magento or from a
     * default, so only a second load shows whether such a variable changes it.
     */
    private void checkOverrides(EffectiveSettings actual, Collection<String> jobs) {
        Map<String, String> others = new HashMap<>(environment);
        List<Variables.Target> cleared = new ArrayList<>();
        Variables.known(jobs).forEach((name, targets) -> {
            Variables.Target target = targets.get(0);
            if (environment.getOrDefault(name, name).isBlank()
                    && !EXEMPT.contains(target.key().name())
                    && values.areValid(target.path())) {
                others.remove(name);
                cleared.add(target);
            }
        });
        if (cleared.isEmpty()) {
            return;
        }
        EffectiveSettings without = load.apply(others);
        for (Variables.Target target : cleared) {
            String path = target.path();
            if (!valueIn(actual, path).equals(valueIn(without, path))) {
                reject(
                        target.key(),
                        path,
                        "the variable " + values.place(path) + " is empty, which clears this setting; to keep the empty"
                                + " value, write " + emptyLine(target) + " in the configuration",
                        "unset the variable or give it a value");
            }
        }
    }

    private static Optional<Object> valueIn(EffectiveSettings settings, String path) {
        return Optional.ofNullable(settings.byPath().get(path)).map(EffectiveSettings.Setting::value);
    }

    /** The YAML that gives the key its empty value, such as <code>lock: { keyPrefix: "" }</code>. */
    private String emptyLine(Variables.Target target) {
        Key<?> key = target.key();
        String line = key.name() + ": " + (key.type().form() == ValueType.Form.SCALAR ? "\"\"" : "[]");
        String[] names = values.asWritten(target.path()).split("\\.", key.forIndexers() ? 2 : -1);
        if (key.forIndexers()) {
            String job = names[1].substring(0, names[1].lastIndexOf('.'));
            return names[0] + ": { " + job + ": { " + line + " } }";
        }
        for (int at = names.length - 2; at >= 0; at--) {
            line = names[at] + ": { " + line + " }";
        }
        return line;
    }

    private void reject(Key<?> key, String path, String toKeep, String toChange) {
        String caveat = SELECT_LOCKS.contains(key) ? Warning.STOP_NODES_FIRST : "";
        values.faultIf(purpose.needs(key), path, toKeep + ". Otherwise, " + toChange + caveat);
    }
}
