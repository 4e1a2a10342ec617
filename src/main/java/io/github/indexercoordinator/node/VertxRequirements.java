package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.NotifySettings;
import io.github.indexercoordinator.config.RedisSettings.Topology;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks the Vert.x and Netty libraries that an embedding application has chosen. It looks for the features that the configured
 * stores need, because many mixtures of versions work. It must not link against any of them.
 */
public final class VertxRequirements {
    private static final String CORE = "vertx-core";
    private static final String REDIS_CLIENT = "vertx-redis-client";
    private static final String SQL_CLIENT = "vertx-sql-client";
    private static final String MYSQL_CLIENT = "vertx-mysql-client";
    private static final String FOR_STORES = "5.2";
    private static final String NETTY_FOR_HTTP = "4.2.16";
    private static final ClassLoader LOADER = VertxRequirements.class.getClassLoader();

    private VertxRequirements() {}

    /** Why no node can run on this Vert.x; empty if one can. */
    public static Optional<IllegalStateException> unmet() {
        if (!hasClass("io.vertx.core.VerticleBase")) {
            return tooOld("a node", "5.0", CORE);
        }
        return hasClass("io.netty.channel.MultiThreadIoEventLoopGroup")
                ? Optional.empty()
                : nettyTooOld("a node", "4.2.0", "netty-transport");
    }

    /**
     * Why this Netty cannot serve or send the configured HTTP requests; empty if it can.
     *
     * @param servesHttp whether the node runs its HTTP server
     */
    static Optional<IllegalStateException> unmetForHttp(Configuration configuration, boolean servesHttp) {
        boolean sendsHttp = configuration.indexers().values().stream()
                        .anyMatch(job -> job.policy().ping().present())
                || configuration.notifications().targets().stream()
                        .anyMatch(target ->
                                target instanceof NotifySettings.Webhook || target instanceof NotifySettings.Slack);
        if (!servesHttp && !sendsHttp) {
            return Optional.empty();
        }
        try {
            // These refer to constants of Netty. Which ones depends on the version of Vert.x.
            Class.forName("io.vertx.core.http.HttpMethod", true, LOADER);
            Class.forName("io.vertx.core.http.HttpHeaders", true, LOADER);
            return Optional.empty();
        } catch (ClassNotFoundException | LinkageError missing) {
            return nettyTooOld(
                    servesHttp ? "the HTTP server" : "a ping, webhook or Slack target",
                    NETTY_FOR_HTTP,
                    "netty-codec-http");
        }
    }

    /** Why this Vert.x cannot reach the configured stores; empty if it can. */
    static Optional<IllegalStateException> unmetFor(Configuration configuration) {
        if (configuration.redis().topology() != Topology.NONE && !canOmitRedisClientId()) {
            return tooOld("Redis", FOR_STORES, REDIS_CLIENT);
        }
        return configuration
                .mysql()
                .flatMap(mysql -> outdatedForMysql())
                .flatMap(module -> tooOld("MySQL", FOR_STORES, module));
    }

    private static Optional<String> outdatedForMysql() {
        if (!hasClass("io.vertx.mysqlclient.impl.codec.QueryMySQLCommandBase")) {
            return Optional.of(MYSQL_CLIENT);
        }
        if (!hasClass("io.vertx.sqlclient.spi.connection.Connection")) {
            return Optional.of(SQL_CLIENT);
        }
        // It is the SQL client that needs this class, from version 5.2.
        boolean coreSuffices = hasClass("io.vertx.core.internal.Closeable")
                || version(SQL_CLIENT).startsWith("5.1.");
        return coreSuffices ? Optional.empty() : Optional.of(CORE);
    }

    private static boolean canOmitRedisClientId() {
        try {
            return Arrays.stream(Class.forName("io.vertx.redis.client.RedisOptions", false, LOADER)
                            .getMethods())
                    .anyMatch(method -> method.getName().equals("setClientId"));
        } catch (ClassNotFoundException | LinkageError missing) {
            return false;
        }
    }

    private static boolean hasClass(String name) {
        return LOADER.getResource(name.replace('.', '/') + ".class") != null;
    }

    private static Optional<IllegalStateException> tooOld(String user, String required, String module) {
        return Optional.of(new IllegalStateException(
                "%s needs Vert.x %s or newer, but found %s %s; use version %s of all io.vertx artifacts"
                        .formatted(user, required, module, version(module), FOR_STORES)));
    }

    private static Optional<IllegalStateException> nettyTooOld(String user, String required, String module) {
        return Optional.of(new IllegalStateException(
                ("%s needs Netty %s or newer, but found %s; in Spring Boot, set the property netty.version to %s.Final or newer,"
                                + " and otherwise import that version of io.netty:netty-bom")
                        .formatted(user, required, nettyVersion(module), NETTY_FOR_HTTP)));
    }

    /** Each of Netty's jars has this file, with its own version. */
    private static String nettyVersion(String module) {
        Properties versions = new Properties();
        try {
            for (URL file : Collections.list(LOADER.getResources("META-INF/io.netty.versions.properties"))) {
                try (InputStream stream = file.openStream()) {
                    versions.load(stream);
                }
            }
        } catch (IOException unreadable) {
            // The versions that were read until then may include this one.
        }
        return versions.getProperty(module + ".version", "an unknown version");
    }

    private static String version(String module) {
        String file = module.equals(CORE)
                ? "META-INF/vertx/vertx-version.txt"
                : "META-INF/maven/io.vertx/" + module + "/pom.properties";
        String unknown = "in an unknown version, or not at all";
        try (InputStream stream = LOADER.getResourceAsStream(file)) {
            String text = stream == null ? "" : new String(stream.readAllBytes(), StandardCharsets.UTF_8);
            Matcher version = Pattern.compile("(?m)^(?:version=)?(\\d\\S*)").matcher(text);
            return version.find() ? version.group(1) : unknown;
        } catch (IOException unreadable) {
            return unknown;
        }
    }
}
