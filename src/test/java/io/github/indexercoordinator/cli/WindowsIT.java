package io.github.indexercoordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the CLI in a JVM that reports Windows as its operating system. Files and paths are still those of this host.
 */
@Tag("gate")
final class WindowsIT {
    @TempDir
    Path folder;

    @BeforeEach
    void configure() throws IOException {
        Path file = Files.writeString(folder.resolve("c.yaml"), """
                redis: { topology: none }
                http: { port: %d, token: not-a-secret }
                jobs:
                  backup: { command: [missing-program], directory: / }
                """.formatted(Ports.free()));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
    }

    @ParameterizedTest
    @CsvSource({
        "run,",
        "exec, backup -- true",
        "exec, --slot backup -- true",
        "config import, c.yaml",
        "magento install, .",
        "magento uninstall, ."
    })
    void linuxOnlyCommandFailsOnWindowsWithAnExplanation(String name, String arguments) throws Exception {
        try (CoordinatorProcess command = onWindows(arguments == null ? name : name + " " + arguments)) {
            assertThat(command.exitCode()).as(command::err).isEqualTo(78);
            assertThat(command.err()).contains("indexer-coordinator " + name + " needs Linux");
        }
    }

    @Test
    void helpOfALinuxOnlyCommandWorksOnWindows() throws Exception {
        try (CoordinatorProcess command = onWindows("run --help")) {
            assertThat(command.exitCode()).as(command::err).isZero();
            assertThat(command.out()).contains("Starts a node");
        }
    }

    @Test
    void configCheckReadsNoUnixPermissionsOnWindows() throws Exception {
        try (CoordinatorProcess command = onWindows("config check")) {
            assertThat(command.exitCode()).as(command::err).isZero();
            assertThat(command.err()).doesNotContain("chmod");
        }
    }

    @Test
    void doctorSkipsTheChecksThatNeedLinux() throws Exception {
        try (CoordinatorProcess command = onWindows("doctor")) {
            assertThat(command.exitCode()).as(command::out).isZero();
            assertThat(command.out()).contains("needs Linux").doesNotContain("install", "chmod", "missing-program");
        }
    }

    private CoordinatorProcess onWindows(String arguments) throws IOException {
        return CoordinatorProcess.start(
                folder,
                builder -> builder.command().add(builder.command().indexOf("-cp"), "-Dos.name=Windows 11"),
                ("-c c.yaml " + arguments).split(" "));
    }
}
