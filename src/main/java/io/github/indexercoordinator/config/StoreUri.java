package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.yaml.InvalidValueException;
import java.util.ArrayList;
import java.util.List;

/**
 * Validates and normalizes the URIs of one kind of lock store. A URI may contain a user and a password, so no message
 * shows it in full.
 *
 * @param scheme without the {@code s} that stands for TLS
 * @param expected the error message that shows the expected form
 */
record StoreUri(String scheme, String expected) {
    static final StoreUri REDIS = new StoreUri("redis", "must be like redis://host:6379/0, or rediss:// for TLS");
    static final StoreUri MYSQL =
            new StoreUri("mysql", "must be like mysql://user@host:3306/magento, or mysqls:// for TLS");

    private static final String DATABASE_PATH = "/([\\p{L}\\w.~!$&'()*+,;=:@-]|%\\p{XDigit}{2}){1,64}";
    private static final String SOCKET_PATH = "/([\\w./~+=,:-]|%\\p{XDigit}{2}){1,107}";

    /**
     * Matches a complete address with an option such as {@code ?password=a@b}, where {@code b} would be taken for the
     * host. It does not match if a port or a database follows {@code b}, which is then probably the real host.
     */
    private static final String PASSWORD_OPTION = "(?i)rediss?://([^@/?]*@)?([\\w.-]+|\\[[^]]+])(:[0-9]+)?(/[0-9]*)?"
            + "\\?(.*&)?(password|pass|auth)(\\[\\w*])?=.*@[\\w.-]+";

    private static final String UNSUPPORTED_OPTIONS =
            "has options after ?, which are not supported; remove them, and use rediss:// with redis.tls"
                    + " for TLS, redis.password for a password, and a path such as /0 for the database";

    /**
     * Stands for an unset {@code redis.uris} in digests. It was that key's default up to 1.2.0, so a fleet without Redis
     * keeps its configuration hash and the names in its state directory.
     */
    private static final String DIGESTED_IF_UNSET = "[redis://127.0.0.1:6379/0]";

    static ValueType<List<String>> redis() {
        ValueType<List<String>> list = Types.list(StoreUri::withoutCredentials);
        return new ValueType<>(list.form(), given -> redis(list.read(given)), list.shown());
    }

    static ValueType<String> mysql() {
        ValueType<String> text = Types.text();
        return new ValueType<>(text.form(), given -> mysql(text.read(given)), Redactor::withoutLogin);
    }

    boolean encrypted(String uri) {
        return uri.startsWith(scheme + "s:");
    }

    static boolean holdsPassword(String uri) {
        return uri.matches("\\w+://[^@/]*:[^@/]+@.*");
    }

    /** The addresses as the configuration hash and the fleet's id contain them. */
    static String withoutCredentials(List<String> uris) {
        if (uris.isEmpty()) {
            return DIGESTED_IF_UNSET;
        }
        return uris.stream().map(Redactor::withoutLogin).toList().toString();
    }

    private static List<String> redis(List<String> uris) throws InvalidValueException {
        List<String> normalized = new ArrayList<>();
        for (String uri : uris) {
            normalized.add(redis("entry " + (normalized.size() + 1) + " ", uri));
        }
        return List.copyOf(normalized);
    }

    private static String redis(String entry, String text) throws InvalidValueException {
        if (isUnixSocket(text)) {
            checkRedisSocket(entry, text);
            return text;
        }
        if (text.strip().matches(PASSWORD_OPTION)) {
            throw new InvalidValueException(entry + UNSUPPORTED_OPTIONS);
        }
        ServerUri uri = REDIS.read(entry, text);
        if (uri.path().contains("?")) {
            throw invalidPath(uri, entry + UNSUPPORTED_OPTIONS);
        }
        if (!uri.path().matches("/?|/[0-9]{1,5}")) {
            throw invalidPath(uri, entry + "must end with the number of a database, such as /0");
        }
        return uri.encoded();
    }

    static boolean isUnixSocket(String redisUri) {
        return redisUri.startsWith("unix:");
    }

    private static void checkRedisSocket(String entry, String text) throws InvalidValueException {
        if (!text.matches("unix://" + SOCKET_PATH + "(\\?db=[0-9]{1,5})?")) {
            throw new InvalidValueException(entry + "must be like unix:///run/redis/redis.sock?db=0;"
                    + " put credentials in redis.username and redis.password");
        }
    }

    private static void checkMysqlSocket(ServerUri uri) throws InvalidValueException {
        if (!uri.path().matches(DATABASE_PATH + "\\?socket=" + SOCKET_PATH) || MYSQL.encrypted(uri.encoded())) {
            throw new InvalidValueException(
                    "must be like mysql://user@localhost/magento?socket=/run/mysqld/mysqld.sock,"
                            + " with an absolute path and without TLS");
        }
    }

    private static String mysql(String text) throws InvalidValueException {
        if (text.isEmpty()) {
            return text;
        }
        try {
            return checkedMysql(MYSQL.read("", text));
        } catch (InvalidValueException refusal) {
            throw JdbcUrl.explain(text).map(InvalidValueException::new).orElse(refusal);
        }
    }

    private static String checkedMysql(ServerUri uri) throws InvalidValueException {
        if (uri.user().isEmpty()) {
            throw new InvalidValueException(MYSQL.expected + "; the user is missing");
        }
        if (!uri.path().matches(DATABASE_PATH + "(\\?socket=.*)?")) {
            throw invalidPath(uri, "must end with the name of the database, such as /magento");
        }
        if (uri.path().contains("?")) {
            checkMysqlSocket(uri);
        }
        return uri.encoded();
    }

    /**
     * Creates the error for an invalid path. It adds advice on escaping if the path has an @, which is usually the end
     * of a password that contains both @ and /.
     */
    private static InvalidValueException invalidPath(ServerUri uri, String message) {
        return new InvalidValueException(uri.path().contains("@") ? message + "; " + ServerUri.ESCAPE_HINT : message);
    }

    /** @param entry the start of an error message, naming the list entry */
    private ServerUri read(String entry, String text) throws InvalidValueException {
        if (!text.strip().matches("(?is)" + scheme + "s?://.*")) {
            throw new InvalidValueException(entry + expected);
        }
        try {
            return ServerUri.parse(text);
        } catch (IllegalArgumentException e) {
            throw new InvalidValueException(entry + "is invalid: " + e.getMessage());
        }
    }
}
