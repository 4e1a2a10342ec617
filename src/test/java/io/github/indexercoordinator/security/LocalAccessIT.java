package io.github.indexercoordinator.security;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.compatibility.TestStores;
import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.config.host.ThisUser;
import io.github.indexercoordinator.security.Installation.Form;
import io.github.indexercoordinator.testing.CoordinatorProcess;
import java.io.File;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests what triggers, local users and the shop's code can and cannot do on a node's host. */
@Tag("slow")
final class LocalAccessIT {
    private static final String STATE = "state/indexer-coordinator";
    private static final String SETTINGS = """
            redis: { topology: none }
            indexers:
              feed: { command: [./print-arguments, 'a; b', '*', '`id`'] }
            """;

    @AutoClose
    private final Installation installation;

    LocalAccessIT(@TempDir Path folder) throws IOException {
        installation = new Installation(folder);
        write("print-arguments", "#!/bin/sh\nprintf '[%s]' \"$@\" > draft && mv draft arguments\n");
    }

    @ParameterizedTest
    @EnumSource(names = "COMMAND", mode = EnumSource.Mode.EXCLUDE)
    void localUserCanTriggerButNeedsTheTokenToPauseReleaseOrReadOutput(Form form) throws Exception {
        installation.start(form, SETTINGS);

        String withArguments = "{\"command\": [\"true\"], \"arguments\": [\"extra\"]}";
        assertThat(installation
                        .http("POST", "/api/triggers/feed", withArguments)
                        .statusCode())
                .isEqualTo(202);

        assertLiteralArguments();
        assertThat(installation.http("PUT", "/api/pauses/feed", "").statusCode())
                .isEqualTo(401);
        assertThat(installation.http("DELETE", "/api/locks/feed", "").statusCode())
                .isEqualTo(401);
        assertThat(installation
                        .http("GET", "/api/runs/0a1b2c3d/full-output?indexer=a", "")
                        .statusCode())
                .isEqualTo(401);
        assertThat(installation.http("GET", "/api/runs/0a1b2c3d/output", "").statusCode())
                .isEqualTo(401);
        assertThat(installation.http("GET", "/api/indexers", "").body())
                .contains("feed")
                .doesNotContain("a; b");
        assertPrivateFiles(STATE);
    }

    @Test
    void execUsesNoShell() throws Exception {
        try (TestStores stores = new TestStores()) {
            CoordinatorProcess exec = installation.start(
                    Form.COMMAND,
                    stores.yaml(Setup.REDIS) + "indexers: { feed: {} }\n",
                    "exec",
                    "feed",
                    "--",
                    "./print-arguments",
                    "a; b",
                    "*",
                    "`id`");
            assertThat(exec.exitCode()).as(exec::err).isZero();
            assertLiteralArguments();
        }
    }

    @Test
    void localSocketAndItsStateFilesAreNotWorldAccessible() throws Exception {
        installation.start(Form.NODE_WITH_SOCKET, SETTINGS);
        Path socket = installation.file("door");
        eventually("the socket exists", () -> Files.exists(socket));
        try (SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            client.write(UTF_8.encode("process " + ProcessHandle.current().pid() + "\nlock 10 report\n"));
            eventually("the lock is recorded", () -> !files("door-holds").isEmpty());

            assertPrivateFiles("door-holds");
            assertThat(mode(socket)).isEqualTo("rw-rw----");
        }
    }

    @ParameterizedTest
    @EnumSource
    void rootReadsMagentosSettingsWithoutExecutingOrCachingThem(Form form) throws Exception {
        assumeTrue(ThisUser.isRoot(), "only root can test what root does");
        Path executed = installation.file("executed");
        for (String program : List.of("php", "magento")) {
            write("shop/bin/" + program, "#!/bin/sh\ntouch '" + executed + "'\n");
        }
        installation.environment().put("PATH", installation.file("shop/bin") + ":" + System.getenv("PATH"));
        write("shop/app/etc/env.php", "<?php return ['db' => ['table_prefix' => 'm2_']];");
        write("shop/app/etc/config.php", "<?php return ['modules' => ['A_Price' => 1]];");
        write("shop/app/code/A/Price/etc/module.xml", "<config><module name='A_Price'/></config>");
        write("shop/app/code/A/Price/etc/indexer.xml", "<config><indexer id='price'/></config>");

        CoordinatorProcess process = installation.start(
                form, SETTINGS + "mysql: { uri: '' }\nmagento: { root: shop, discover: true }\n", "config", "show");

        if (form == Form.COMMAND) {
            assertThat(process.exitCode()).as(process::err).isZero();
            assertThat(process.out()).contains("price");
        } else {
            assertThat(installation.http("GET", "/api/indexers", "").body()).contains("price");
            eventually("the node warns", () -> (process.out() + process.err()).contains("its jobs run as root"));
        }
        assertThat(executed).doesNotExist();
        assertThat(files(STATE)).allSatisfy(file -> assertThat(file).content().doesNotContain("price"));
    }

    private void assertLiteralArguments() throws Exception {
        eventually("the command has run", () -> Files.exists(installation.file("arguments")));
        assertThat(installation.file("arguments")).hasContent("[a; b][*][`id`]");
    }

    private void assertPrivateFiles(String directory) throws IOException {
        assertThat(files(directory)).map(LocalAccessIT::mode).containsOnly("rw-------");
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    /** Lists the files, except temporary {@code .new} files, which may be renamed at any moment. */
    private List<Path> files(String directory) {
        return Stream.ofNullable(installation.file(directory).toFile().listFiles())
                .flatMap(Stream::of)
                .filter(file -> file.isFile() && !file.getName().endsWith(".new"))
                .map(File::toPath)
                .toList();
    }

    private void write(String name, String content) throws IOException {
        Path file = installation.file(name);
        Files.createDirectories(file.getParent());
        Files.setPosixFilePermissions(Files.writeString(file, content), PosixFilePermissions.fromString("rwx------"));
    }
}
