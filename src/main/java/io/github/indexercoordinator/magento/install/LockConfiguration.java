package io.github.indexercoordinator.magento.install;

import io.github.indexercoordinator.config.ApplicationLock;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The lock settings in a shop's deployment configuration. Magento takes each from the first of these that has it: its
 * own {@code MAGENTO_DC_} variable, a section in {@code MAGENTO_DC__OVERRIDE}, {@code env.php} and {@code config.php}.
 */
public final class LockConfiguration {
    private static final String USE_LOCK = "indexer/use_application_lock";
    private static final String PROVIDER = "lock/provider";
    private static final String MODULE = "modules/IndexerCoordinator_Locks";
    /** The printed forms of the values that PHP takes for false. */
    private static final Pattern FALSE = Pattern.compile("(0|0\\.0)?");

    private final List<PhpArray> files;
    private final Map<String, String> environment;
    private final JsonObject overrides;

    private LockConfiguration(List<PhpArray> files, Map<String, String> environment) {
        this.files = files;
        this.environment = environment;
        overrides = overridesIn(environment);
    }

    /** Judges the application lock of the shop in {@code root}. Blocks while it reads {@code config.php}. */
    public static ApplicationLock read(Path root, PhpArray envPhp, PhpFiles reader, Map<String, String> environment) {
        return new LockConfiguration(List.of(envPhp, configPhp(root, reader)), environment).judge();
    }

    private static PhpArray configPhp(Path root, PhpFiles reader) {
        try {
            return reader.readLiterals(root.resolve("app/etc/config.php"));
        } catch (IOException reportedWithTheIndexers) {
            return new PhpArray(Map.of(), List.of());
        }
    }

    private static JsonObject overridesIn(Map<String, String> environment) {
        try {
            return new JsonObject(environment.getOrDefault("MAGENTO_DC__OVERRIDE", "{}"));
        } catch (DecodeException | ClassCastException ignoredByMagento) {
            return new JsonObject();
        }
    }

    private ApplicationLock judge() {
        try {
            Optional<String> useLock = value(USE_LOCK);
            if (useLock.isEmpty()) {
                return ApplicationLock.UNSET;
            }
            if (FALSE.matcher(useLock.get()).matches()) {
                return ApplicationLock.DECLINED;
            }
            boolean hasModule = !FALSE.matcher(value(MODULE).orElse("")).matches();
            if (hasModule || value(PROVIDER).orElse("db").equals("db")) {
                return ApplicationLock.ON;
            }
            return ApplicationLock.UNRELIABLE_PROVIDER;
        } catch (NeedsPhp expression) {
            return ApplicationLock.UNKNOWN;
        }
    }

    private Optional<String> value(String path) throws NeedsPhp {
        String variable = environment.get(EnvPhp.variableOf(path));
        if (variable != null) {
            return Optional.of(variable.equals("false") || variable.equals("FALSE") ? "" : variable);
        }
        String section = path.substring(0, path.indexOf('/'));
        for (PhpArray source : overrides.containsKey(section) ? List.of(PhpFiles.flattened(overrides)) : files) {
            if (source.isUnknown(path)) {
                throw new NeedsPhp();
            }
            Optional<String> written = source.text(path);
            if (written.isPresent()) {
                return resolved(written.get());
            }
        }
        return Optional.empty();
    }

    /** Resolves {@code #env(NAME, "default")}. A variable that is missing and has no default decides nothing. */
    private Optional<String> resolved(String written) {
        Matcher reference = EnvPhp.VARIABLE.matcher(written);
        if (!reference.matches()) {
            return Optional.of(written);
        }
        Optional<String> variable = Optional.ofNullable(environment.get(reference.group(1)));
        return variable.filter(text -> !FALSE.matcher(text).matches())
                .or(() -> Optional.ofNullable(reference.group(2)))
                .or(() -> variable.filter(text -> !text.isEmpty()));
    }

    /** A setting is an expression that was not evaluated. */
    private static final class NeedsPhp extends Exception {
        private static final long serialVersionUID = 1;
    }
}
