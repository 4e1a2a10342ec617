package io.github.indexercoordinator.testing;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.utility.DockerImageName;

/** Starts a Redis server in a container, if a container engine is available and already has the image. */
public final class RedisImage {
    private static final int PORT = 6379;

    private RedisImage() {}

    /**
     * Starts a container of the image, or skips the test if the image is not present. Pulling it could hang on a
     * machine that cannot reach a registry.
     */
    public static GenericContainer<?> start(String tag) throws Exception {
        assumePresent(tag);
        GenericContainer<?> container = new GenericContainer<>(DockerImageName.parse(tag)).withExposedPorts(PORT);
        container.start();
        return container;
    }

    /** Skips the test unless a container of this image can be started without pulling any image. */
    static void assumePresent(String tag) throws Exception {
        Assumptions.assumeTrue(present(tag), () -> "skipped: no container engine here has the image " + tag);
        Assumptions.assumeTrue(
                Boolean.parseBoolean(System.getenv("TESTCONTAINERS_RYUK_DISABLED")),
                "skipped: TESTCONTAINERS_RYUK_DISABLED=true is needed, as the build sets it for integration tests; else images are pulled");
    }

    /** The address of a started container. */
    public static String uri(GenericContainer<?> container) {
        return "redis://" + container.getHost() + ":" + container.getMappedPort(PORT);
    }

    private static boolean present(String tag) throws Exception {
        try {
            Process inspect = new ProcessBuilder("docker", "image", "inspect", tag)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return inspect.waitFor(20, TimeUnit.SECONDS) && inspect.exitValue() == 0;
        } catch (IOException noEngine) {
            return false;
        }
    }
}
