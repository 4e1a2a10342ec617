package io.github.indexercoordinator.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.testing.DocumentedRedisAcl;
import io.github.indexercoordinator.testing.RedisImage;
import io.github.indexercoordinator.testing.RespConnection;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.containers.GenericContainer;

/** Tests {@code doctor} on a Redis version that can report the permissions of the nodes' user. */
final class DoctorRightsIT {
    private static final String SETTINGS = """
            redis: { uris: ["%s"], username: coordinator, password: pw }
            defaults: { command: [/bin/sh, -c, "true"], directory: / }
            """;

    @TempDir
    private Path directory;

    @Test
    void doctorAcceptsTheDocumentedAclAndReportsAMissingPermission() throws Exception {
        try (GenericContainer<?> server = RedisImage.start("redis:8.0");
                RespConnection admin =
                        new RespConnection(URI.create(RedisImage.uri(server)).getPort());
                OperationsSite site =
                        new OperationsSite(directory, "price: {}", SETTINGS.formatted(RedisImage.uri(server)))) {
            assertEquals("OK", admin.command(DocumentedRedisAcl.read()));
            CommandResult enough = site.run("doctor");
            assertEquals(0, enough.exitCode(), enough.out());
            assertTrue(enough.out().contains("the user has all required permissions"), enough.out());

            assertEquals("OK", admin.command("ACL", "SETUSER", "coordinator", "-pttl"));
            CommandResult missing = site.run("doctor");
            assertEquals(78, missing.exitCode(), missing.out());
            assertTrue(missing.out().contains("the user may not PTTL indexer_lock:doctor"), missing.out());
        }
    }
}
