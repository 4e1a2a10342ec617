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
 * Checks Vert.x and the other libraries that an embedding application has chosen. It tests for the features that the
 * node needs, because many combinations of versions work. This class must not link against those libraries.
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

    /** Why no node can run on these libraries; empty if one can. */
    public static Optional<IllegalStateException> unmet() {
        if (!hasClass("io.vertx.core.VerticleBase")) {
            // No advice to upgrade, because a framework that selects Vert.x 4 breaks on Vert.x 5.
            return refusal("a node needs Vert.x 5.0 or newer, but found vertx-core " + version(CORE)
                    + "; an application that needs Vert.x 4, as Quarkus 3 does, cannot host a node,"
                    + " so run the node as a separate process");
        }
        if (!hasClass("io.netty.channel.MultiThreadIoEventLoopGroup")) {
            return nettyTooOld("a node", "4.2.0", "netty-transport");
        }
        // Checks a method, because a class that only SLF4J 2 has would also be found if 1.7 precedes it on the class
        // path.
        if (!hasMethod("org.slf4j.Logger", "atLevel")) {
            return refusal("a node needs SLF4J 2.0 or newer, but found slf4j-api "
                    + versionIn("META-INF/maven/org.slf4j/slf4j-api/pom.properties")
                    + "; depend directly on version 2 of org.slf4j:slf4j-api, and on a backend for it,"
                    + " such as Logback 1.5 or log4j-slf4j2-impl");
        }
        if (!hasClass("io.micrometer.prometheusmetrics.PrometheusMeterRegistry")) {
            return refusal("a node needs micrometer-registry-prometheus 1.13 or newer;"
                    + " upgrade all io.micrometer artifacts, or use Spring Boot 3.3 or newer");
        }
        return Optional.empty();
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
            // These classes refer to Netty constants, which differ between versions of Vert.x.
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
            return tooOld("Redis", REDIS_CLIENT);
        }
        return configuration.mysql().flatMap(mysql -> outdatedForMysql()).flatMap(module -> tooOld("MySQL", module));
    }

    private static Optional<String> outdatedForMysql() {
        if (!hasClass("io.vertx.mysqlclient.impl.codec.QueryMySQLCommandBase")) {
            return Optional.of(MYSQL_CLIENT);
        }
        if (!hasClass("io.vertx.sqlclient.spi.connection.Connection")) {
            return Optional.of(SQL_CLIENT);
        }
        // The SQL client needs this vertx-core class from version 5.2 on.
        boolean coreSuffices = hasClass("io.vertx.core.internal.Closeable")
                || version(SQL_CLIENT).startsWith("5.1.");
        return coreSuffices ? Optional.empty() : Optional.of(CORE);
    }

    private static boolean canOmitRedisClientId() {
        return hasMethod("io.vertx.redis.client.RedisOptions", "setClientId");
    }

    private static boolean hasMethod(String type, String name) {
        try {
            return Arrays.stream(Class.forName(type, false, LOADER).getMethods())
                    .anyMatch(method -> method.getName().equals(name));
        } catch (ClassNotFoundException | LinkageError missing) {
            return false;
        }
    }

    private static boolean hasClass(String name) {
        return LOADER.getResource(name.replace('.', '/') + ".class") != null;
    }

    private static Optional<IllegalStateException> refusal(String reason) {
        return Optional.of(new IllegalStateException(reason));
    }

    private static Optional<IllegalStateException> tooOld(String store, String module) {
        return refusal("%s needs Vert.x %s or newer, but found %s %s; use version %s of all io.vertx artifacts"
                .formatted(store, FOR_STORES, module, version(module), FOR_STORES));
    }

    private static Optional<IllegalStateException> nettyTooOld(String user, String required, String module) {
        return refusal(
                ("%s needs Netty %s or newer, but found %s; in Spring Boot, set the property netty.version to %s.Final or newer,"
                                + " and otherwise import that version of io.netty:netty-bom")
                        .formatted(user, required, nettyVersion(module), NETTY_FOR_HTTP));
    }

    /** Reads a module's version from the properties file that each Netty jar contains. */
    private static String nettyVersion(String module) {
        Properties versions = new Properties();
        try {
            for (URL file : Collections.list(LOADER.getResources("META-INF/io.netty.versions.properties"))) {
                try (InputStream stream = file.openStream()) {
                    versions.load(stream);
                }
            }
        } catch (IOException unreadable) {
            // The files read so far may include the module's version.
        }
        return versions.getProperty(module + ".version", "an unknown version");
    }

    private static String version(String module) {
        if (module.equals(CORE)) {
            return versionIn("META-INF/vertx/vertx-version.txt");
        }
        return versionIn("META-INF/maven/io.vertx/" + module + "/pom.properties");
    }

    private static String versionIn(String file) {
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
