package io.github.indexercoordinator.config;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;

/**
 * How the addresses of a store are written. A user and a password may stand in one, so no message shows it whole.
 *
 * @param scheme without the {@code s} that stands for TLS
 * @param expected says it to a user
 */
record StoreUri(String scheme, String expected) {
    static final StoreUri REDIS = new StoreUri("redis", "must be like redis://host:6379/0, or rediss:// for TLS");
    static final StoreUri MYSQL =
            new StoreUri("mysql", "must be like mysql://user@host:3306/magento, or mysqls:// for TLS");

    private static final String SOCKET_PATH = "/([\\w./~+=,:-]|%\\p{XDigit}{2}){1,107}";

    static ValueType<List<String>> redis() {
        ValueType<List<String>> list = Types.list(StoreUri::withoutCredentials);
        return new ValueType<>(list.form(), given -> redis(list.read(given)), list.shown());
    }

    static ValueType<String> mysql() {
        ValueType<String> text = Types.text();
        return new ValueType<>(text.form(), given -> mysql(text.read(given)), StoreUri::withoutCredentials);
    }

    boolean encrypted(String uri) {
        return uri.startsWith(scheme + "s:");
    }

    static boolean holdsPassword(String uri) {
        return uri.matches("\\w+://[^@/]*:[^@/]+@.*");
    }

    static String withoutCredentials(String uri) {
        return uri.replaceFirst("//.*@", "//");
    }

    static String withoutCredentials(List<String> uris) {
        return uris.stream().map(StoreUri::withoutCredentials).toList().toString();
    }

    private static List<String> redis(List<String> uris) throws UnfitException {
        for (int i = 0; i < uris.size(); i++) {
            String entry = "entry " + (i + 1) + " ";
            if (isUnixSocket(uris.get(i))) {
                checkRedisSocket(entry, uris.get(i));
                continue;
            }
            URI uri = REDIS.read(entry, uris.get(i));
            boolean more = uri.getRawQuery() != null || uri.getRawFragment() != null;
            if (more || !uri.getRawPath().matches("/?|/[0-9]{1,5}")) {
                throw new UnfitException(entry + "must end with the number of a database, such as /0"
                        + (more ? "; in a password write # as %23 and ? as %3F, or set redis.password" : ""));
            }
        }
        return uris;
    }

    static boolean isUnixSocket(String redisUri) {
        return redisUri.startsWith("unix:");
    }

    private static void checkRedisSocket(String entry, String text) throws UnfitException {
        if (!text.matches("unix://" + SOCKET_PATH + "(\\?db=[0-9]{1,5})?")) {
            throw new UnfitException(entry + "must be like unix:///run/redis/redis.sock?db=0;"
                    + " put credentials in redis.username and redis.password");
        }
    }

    private static void checkMysqlSocket(URI uri) throws UnfitException {
        if (!uri.getRawQuery().matches("socket=" + SOCKET_PATH) || MYSQL.encrypted(uri.toString())) {
            throw new UnfitException("must be like mysql://user@localhost/magento?socket=/run/mysqld/mysqld.sock,"
                    + " with an absolute path and without TLS");
        }
    }

    private static String mysql(String text) throws UnfitException {
        if (text.isEmpty()) {
            return text;
        }
        URI uri = MYSQL.read("", text);
        if (uri.getUserInfo() == null) {
            throw new UnfitException(MYSQL.expected + "; the user is missing");
        }
        boolean socket = String.valueOf(uri.getRawQuery()).startsWith("socket=");
        if (socket) {
            checkMysqlSocket(uri);
        }
        if (!uri.getRawPath().matches("/[^/]{1,64}")
                || (uri.getRawQuery() != null && !socket)
                || uri.getRawFragment() != null) {
            throw new UnfitException("must end with the name of the database, such as /magento");
        }
        return text;
    }

    /** @param entry which of several it is, as the beginning of a message */
    private URI read(String entry, String text) throws UnfitException {
        URI uri;
        try {
            uri = new URI(text);
        } catch (URISyntaxException e) {
            // The exception's own text holds the address, and so the password.
            throw new UnfitException(
                    entry + expected + "; in a user or password, write characters like / # % @ : in percent encoding");
        }
        if (uri.isOpaque() || !String.valueOf(uri.getScheme()).matches(scheme + "s?")) {
            throw new UnfitException(entry + expected);
        }
        if (uri.getHost() == null) {
            throw new UnfitException(entry + expected + "; a host name holds letters, digits, dots and hyphens only");
        }
        if (uri.getPort() == 0 || uri.getPort() > 65_535) {
            throw new UnfitException(entry + "must have a port from 1 to 65535");
        }
        return uri;
    }
}
