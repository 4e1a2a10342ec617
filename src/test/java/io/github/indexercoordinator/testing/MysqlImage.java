package io.github.indexercoordinator.testing;

import io.vertx.core.Vertx;
import java.time.Duration;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.utility.DockerImageName;

/** Starts MySQL or MariaDB in a container, if a container engine is available and already has the image. */
public final class MysqlImage {
    private static final int PORT = 3306;
    private static final Duration START = Duration.ofMinutes(2);

    private MysqlImage() {}

    /**
     * Starts the image and waits until root can connect without a password. Skips the test if the image is unavailable.
     */
    public static GenericContainer<?> start(Vertx vertx, String tag) throws Exception {
        RedisImage.assumePresent(tag);
        GenericContainer<?> container = new GenericContainer<>(DockerImageName.parse(tag))
                .withExposedPorts(PORT)
                .withEnv("MYSQL_ALLOW_EMPTY_PASSWORD", "yes")
                .withEnv("MARIADB_ALLOW_EMPTY_ROOT_PASSWORD", "yes");
        container.start();
        Eventually.eventually(tag + " serves", START, () -> serves(vertx, container));
        return container;
    }

    /** The address of a database in a started container. */
    public static String uri(GenericContainer<?> container, String user, String database) {
        return "mysql://" + user + "@" + container.getHost() + ":" + container.getMappedPort(PORT) + "/" + database;
    }

    private static boolean serves(Vertx vertx, GenericContainer<?> container) {
        try (MysqlProbe probe = new MysqlProbe(vertx, uri(container, "root", "test"))) {
            return probe.query("SELECT 1").equals("1");
        } catch (Exception notYet) {
            return false;
        }
    }
}
