package io.github.indexercoordinator.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.host.ThisUser;
import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests jobs in a directory that the node's user cannot enter, such as another user's home directory. */
@Tag("slow")
final class ForbiddenDirectoryIT {
    @TempDir
    Path folder;

    private Path home;

    @BeforeEach
    void configure() throws Exception {
        home = folder.resolve("home");
        Files.createFile(Files.createDirectories(home.resolve("app")).resolve("feed"));
        Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rw-------"));
        Files.writeString(folder.resolve("c.yaml"), """
                redis: { topology: none }
                http: { port: %1$d, token: not-a-secret-0123456789 }
                jobs:
                  inside: { command: date, directory: "%2$s" }
                  below: { command: date, directory: "%2$s/app" }
                  outside: { command: ["%2$s/app/feed"], directory: / }
                """.formatted(Ports.free(), home));
    }

    @AfterEach
    void allowDeletion() throws Exception {
        Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void failedRunNamesItsInaccessibleDirectory() throws Exception {
        try (CoordinatorProcess node = start("run")) {
            Eventually.eventually("the node has started", () -> (node.out() + node.err()).contains("started"));

            assertThat(failureOf("trigger --wait inside below"))
                    .contains("cannot enter the working directory " + home + ";")
                    .contains("cannot enter the working directory " + home + "/app;");
        }
    }

    @Test
    void doctorNamesInaccessiblePaths() throws Exception {
        assertThat(failureOf("doctor"))
                .contains("cannot access " + home + " of inside")
                .contains("cannot access " + home + "/app of below")
                .contains("cannot access " + home + "/app/feed of outside");
    }

    private String failureOf(String arguments) throws Exception {
        try (CoordinatorProcess command = start(arguments)) {
            assertThat(command.exitCode()).isNotZero();
            return command.out() + command.err();
        }
    }

    private CoordinatorProcess start(String arguments) throws Exception {
        List<String> unprivileged =
                ThisUser.isRoot() ? List.of("setpriv", "--bounding-set=-dac_override,-dac_read_search") : List.of();
        return CoordinatorProcess.start(
                folder,
                builder -> builder.command(Stream.concat(unprivileged.stream(), builder.command().stream())
                        .toList()),
                ("-c c.yaml " + arguments).split(" "));
    }
}
