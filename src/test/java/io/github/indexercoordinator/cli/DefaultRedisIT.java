package io.github.indexercoordinator.cli;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.HostPrograms;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each process gets an empty network namespace, so that it cannot reach a real Redis on this host. */
@Tag("gate")
final class DefaultRedisIT {
    private static final String WARNING = "all servers must share one Redis";

    @TempDir
    Path folder;

    @BeforeEach
    void configure() throws Exception {
        assumeTrue(HostPrograms.succeeds("unshare", "--net", "true"), "needs a network namespace");
        Files.writeString(
                folder.resolve("c.yaml"), "http: { port: 0, token: not-a-secret }\njobs: { a: { command: [] } }");
    }

    @Test
    void nodeWarnsOfTheDefaultRedisAddressAtStartup() throws Exception {
        try (CoordinatorProcess node = isolated("run")) {
            eventually("the node warns", () -> node.out().contains(WARNING));
        }
    }

    @ParameterizedTest
    @CsvSource({"doctor, true", "exec a -- true, false"})
    void doctorWarnsOfTheDefaultRedisAddressButExecDoesNot(String arguments, boolean warns) throws Exception {
        try (CoordinatorProcess command = isolated(arguments)) {
            assertThat(command.exitCode()).as(command::err).isEqualTo(69);
            assertThat((command.out() + command.err()).contains(WARNING)).isEqualTo(warns);
        }
    }

    private CoordinatorProcess isolated(String arguments) throws Exception {
        return CoordinatorProcess.start(
                folder,
                builder -> builder.command().addAll(0, List.of("unshare", "--net")),
                ("-c c.yaml " + arguments).split(" "));
    }
}
