package io.github.indexercoordinator.magento.install;

import io.github.indexercoordinator.config.ApplicationLock;
import io.github.indexercoordinator.config.Installation.Database;
import io.github.indexercoordinator.config.Installation.DatabaseReading;
import io.github.indexercoordinator.config.Installation.RedisUse;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.config.SecretRules;
import io.github.indexercoordinator.config.Warning;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings in {@code app/etc/env.php}, resolved as Magento resolves them. The variables {@code MAGENTO_DC_…}
 * override the file, and {@code #env(NAME, "default")} is replaced with the variable's value.
 */
public final class EnvPhp {
    private static final String CONNECTION = "db/connection/default/";
    private static final String PREFIX = "db/table_prefix";
    private static final String OVERRIDE = "MAGENTO_DC_";
    static final Pattern VARIABLE = Pattern.compile("#env\\(\\s*(\\w+)\\s*(?:,\\s*\"([^\"]+)\")?\\)");
    private static final Pattern REDIS = Pattern.compile("redis|valkey", Pattern.CASE_INSENSITIVE);
    /** The two-level cache of Magento 2.4.9. Its remote level is Redis unless a different backend is configured. */
    private static final Pattern SYMFONY_LEVELS = Pattern.compile("symfony_?l2|l2_symfony", Pattern.CASE_INSENSITIVE);

    private static final Pattern SERVER =
            Pattern.compile("(?:(?:tcp|tls|ssl)://)?(\\[[^\\]]+\\]|[^:/]+)(?::(\\d{1,5}))?/?");

    private final PhpArray file;
    private final Map<String, String> environment;
    private final List<Warning> warnings;

    /**
     * Creates a view of the file's settings.
     *
     * @param warnings receives warnings about unusable settings, both from this constructor and from later calls
     */
    public EnvPhp(PhpArray file, Map<String, String> environment, List<Warning> warnings) {
        this.file = file;
        this.environment = environment;
        this.warnings = warnings;
        file.skipped().stream().filter(EnvPhp::needed).forEach(this::warnOfSkipped);
    }

    /** Whether a file, as read without PHP, takes a database setting from an expression or a variable. */
    public static boolean computesDatabase(PhpArray file) {
        return !file.isComplete()
                || file.skipped().stream().anyMatch(EnvPhp::needed)
                || file.below("db/connection/default").values().stream().anyMatch(VARIABLE.asMatchPredicate());
    }

    private static boolean needed(String path) {
        return path.equals(PREFIX) || path.startsWith(CONNECTION) || "db/connection/default/".startsWith(path + "/");
    }

    private void warnOfSkipped(String path) {
        // Driver options are reported with the TLS settings, and initStatements is not imported.
        if (!path.contains("driver_options") && !path.endsWith("/initStatements")) {
            warnings.add(Warning.of("app/etc/env.php: " + path
                    + " needs PHP to evaluate it; put php on the PATH and run as the owner of"
                    + " Magento's files, or set mysql.uri, mysql.password and mysql.table"));
        }
    }

    public String tablePrefix() {
        return text(PREFIX).orElse("");
    }

    /** The database settings; empty unless the address, name, user and password are all known. */
    public Optional<Database> database() {
        if (unknown("password")) {
            return Optional.empty();
        }
        return connection();
    }

    /** The database, if its address, name and user are known. An unknown password becomes an empty string. */
    private Optional<Database> connection() {
        Optional<String> host = text(CONNECTION + "unix_socket")
                .filter(it -> !it.isEmpty())
                .or(() -> text(CONNECTION + "host"))
                .filter(it -> !it.isEmpty());
        Optional<String> name = text(CONNECTION + "dbname").filter(it -> !it.isEmpty());
        Optional<String> user = text(CONNECTION + "username").filter(it -> !it.isEmpty());
        if (host.isEmpty() || name.isEmpty() || user.isEmpty() || unknown("host", "dbname", "username")) {
            return Optional.empty();
        }
        String server = host.get().replaceFirst("^localhost:/", "/");
        if (server.indexOf('/') > 0) {
            warnings.add(Warning.of("app/etc/env.php: the database socket " + server
                    + " is not an absolute path; set mysql.uri to use MySQL as a lock store"));
            return Optional.empty();
        }
        Secret password = new Secret(text(CONNECTION + "password").orElse(""));
        return Optional.of(new Database(
                withPort(server), name.get(), user.get(), password, new DriverOptions(file, this::text).tls()));
    }

    /**
     * The database settings, without those whose evaluation may have failed. An expression that reads a missing file or
     * variable yields an empty value instead of an error.
     *
     * @param written the same file, as read without PHP
     */
    public DatabaseReading reading(PhpArray written, ApplicationLock applicationLock) {
        Optional<Database> database = connection()
                .filter(found ->
                        !unknown("port", "unix_socket") && !found.host().startsWith(":"));
        boolean passwordKnown =
                database().filter(found -> found.password().present()).isPresent()
                        || written.text(CONNECTION + "password").equals(Optional.of(""));
        return new DatabaseReading(database, passwordKnown, knownPrefix(written), applicationLock, secrets());
    }

    private Optional<String> knownPrefix(PhpArray written) {
        if (!tablePrefix().isEmpty()) {
            return text(PREFIX);
        }
        boolean isExpression = written.skipped().contains(PREFIX)
                || !written.text(PREFIX).orElse("").isEmpty();
        if (isExpression) {
            return Optional.empty();
        }
        // An absent key means no prefix only if the rest of the section is intact.
        return written.text(PREFIX).or(() -> connection().map(complete -> ""));
    }

    private boolean unknown(String... names) {
        return List.of(names).stream().anyMatch(name -> file.skipped().contains(CONNECTION + name));
    }

    private String withPort(String host) {
        String port = text(CONNECTION + "port").orElse("");
        return host.startsWith("/") || host.contains(":") || port.isEmpty() ? host : host + ":" + port;
    }

    /** The Redis or Valkey databases in which the shop keeps its cache, page cache and sessions. */
    public List<RedisUse> redis() {
        List<RedisUse> uses = new ArrayList<>();
        for (String frontend : List.of("default", "page_cache")) {
            String path = "cache/frontend/" + frontend + "/";
            String remote = path + "backend_options/remote_"; // Only a two-level cache has these keys.
            boolean symfony = text(path + "backend")
                    .filter(backend -> SYMFONY_LEVELS.matcher(backend).find())
                    .isPresent();
            Optional<String> backend =
                    text(remote + "backend").or(() -> symfony ? Optional.of("redis") : Optional.empty());
            String level = backend.isPresent() ? remote : path;
            if (isRedis(backend.or(() -> text(path + "backend")))) {
                String what = frontend.equals("default") ? "cache" : "page cache";
                use(what, level + "backend_options/", "server").ifPresent(uses::add);
            }
        }
        if (isRedis(text("session/save"))) {
            use("sessions", "session/" + text("session/save").orElseThrow() + "/", "host")
                    .ifPresent(uses::add);
        }
        return uses;
    }

    private static boolean isRedis(Optional<String> kept) {
        return kept.filter(backend -> REDIS.matcher(backend).find()).isPresent();
    }

    private Optional<RedisUse> use(String what, String path, String host) {
        Matcher server = SERVER.matcher(text(path + host).orElse("127.0.0.1"));
        return server.matches()
                ? Optional.of(new RedisUse(
                        what,
                        server.group(1),
                        server.group(2) == null ? number(path + "port", 6379) : Integer.parseInt(server.group(2)),
                        number(path + "database", 0)))
                : Optional.empty();
    }

    private int number(String path, int otherwise) {
        return text(path)
                .filter(it -> it.matches("\\d{1,5}"))
                .map(Integer::parseInt)
                .orElse(otherwise);
    }

    /** The secrets among all settings. */
    public List<Secret> secrets() {
        return file.values().keySet().stream()
                .flatMap(path -> candidates(path).flatMap(value -> SecretRules.inEnvPhp(path, value).stream()))
                .toList();
    }

    /** A setting's value and the values that it overrides, which a job can still print. */
    private Stream<String> candidates(String path) {
        String written = file.text(path).orElse("");
        String override = environment.getOrDefault(variableOf(path), "");
        Matcher variable = VARIABLE.matcher(written);
        if (!variable.matches()) {
            return Stream.of(override, written);
        }
        return Stream.of(
                override,
                environment.getOrDefault(variable.group(1), ""),
                Objects.requireNonNullElse(variable.group(2), ""));
    }

    /** The variable that overrides a setting. */
    static String variableOf(String path) {
        return OVERRIDE + path.replace("/", "__").toUpperCase(Locale.ROOT);
    }

    private Optional<String> text(String path) {
        return Optional.ofNullable(environment.get(variableOf(path)))
                .or(() -> file.text(path).map(this::resolved));
    }

    private String resolved(String value) {
        Matcher variable = VARIABLE.matcher(value);
        if (!variable.matches()) {
            return value;
        }
        String name = variable.group(1);
        if (variable.group(2) == null && !environment.containsKey(name)) {
            warnings.add(Warning.of("app/etc/env.php: the variable " + name
                    + " is not set; for root, only variables that start with MAGENTO_ are used"));
        }
        return environment.getOrDefault(name, Objects.requireNonNullElse(variable.group(2), ""));
    }
}
