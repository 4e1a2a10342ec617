package io.github.indexercoordinator.node.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.JobPolicy;
import io.github.indexercoordinator.config.WhenBusy;
import io.github.indexercoordinator.config.host.ThisUser;
import io.github.indexercoordinator.node.doctor.Finding.Grade;
import io.github.indexercoordinator.testing.UnusedRedis;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CommandChecksTest {
    private static final String ME = ThisUser.nameOrUid();

    @TempDir
    private Path root;

    @Test
    void executableProgramInTheJobsDirectoryPassesTheCheck() throws Exception {
        program("rwxr-xr-x");
        Finding finding = check(ME, "bin/magento");
        assertEquals(Grade.OK, finding.grade(), finding::toString);
        assertTrue(finding.what().contains("price, stock"), finding::toString);
    }

    @Test
    void programWithoutExecutePermissionIsAProblem() throws Exception {
        program("rw-r--r--");
        assertEquals(Grade.PROBLEM, check(ME, "bin/magento").grade());
    }

    @Test
    void programOfAnotherOwnerIsAWarningUnlessRootOwnsIt() throws Exception {
        program("rwxr-xr-x");
        if (ME.equals("root")) {
            assertEquals(Grade.OK, check("somebody-else", "bin/magento").grade());
            Files.setAttribute(root.resolve("bin/magento"), "unix:uid", 65534);
        }
        assertEquals(Grade.WARNING, check("somebody-else", "bin/magento").grade());
    }

    @Test
    void aMissingProgramIsAProblem() {
        assertEquals(Grade.PROBLEM, check(ME, "bin/magento").grade());
        assertEquals(Grade.PROBLEM, check(ME, "no-such-program-anywhere").grade());
    }

    @Test
    void ownerOfAProgramOnThePathIsNotChecked() {
        assertEquals(Grade.OK, check("somebody-else", "sh").grade());
    }

    @Test
    void aMissingDirectoryIsAProblem() {
        Finding finding = new CommandChecks("/bin", ME)
                .of(List.of(indexer("price", root.resolve("nowhere"), "sh")))
                .get(0);
        assertEquals(Grade.PROBLEM, finding.grade());
        assertTrue(finding.what().contains("nowhere"), finding::toString);
    }

    @Test
    void programIsSearchedOnTheJobsOwnPath() throws Exception {
        program("rwxr-xr-x");
        Duration any = Duration.ofSeconds(1);
        IndexerSettings job = new IndexerSettings(
                "price",
                List.of("magento"),
                root.toString(),
                any,
                any,
                any,
                any,
                any,
                Map.of("PATH", "/none:bin"),
                List.of(),
                WhenBusy.SKIP,
                List.of(),
                0,
                JobPolicy.DEFAULT);
        assertThat(new CommandChecks("/bin", ME).of(List.of(job)))
                .extracting(Finding::grade)
                .containsExactly(Grade.OK);
    }

    @Test
    void windowsLineEndingsInAScriptAreAProblem() throws Exception {
        program("rwxr-xr-x");
        Files.writeString(root.resolve("bin/magento"), "#!/bin/sh\r\n");
        Finding finding = check(ME, "bin/magento");
        assertThat(finding.grade()).isEqualTo(Grade.PROBLEM);
        assertThat(finding.what()).contains("CRLF");
    }

    @Test
    void missingDefaultCommandIsOkForAJobWithoutKeys() throws Exception {
        Path file = Files.writeString(root.resolve("c.yaml"), """
                redis: { topology: none }
                http: { port: 0 }
                door: { socket: door }
                defaults: { directory: '%s' }
                indexers: { backup: {} }
                """.formatted(root));
        Configuration configuration =
                new ConfigurationLoader(UnusedRedis.VARIABLES, root, List.of(), () -> "web1").load(file);
        CommandChecks checks = new CommandChecks("/bin", ME);

        assertThat(checks.of(configuration))
                .containsExactly(Finding.ok(
                        "command",
                        "backup works as a lock for exec; a trigger would fail on this host, because its default"
                                + " command bin/magento cannot be started in " + root));

        program("rwxr-xr-x");
        assertThat(checks.of(configuration)).singleElement().asString().contains("is executable; used by backup");
    }

    private void program(String permissions) throws Exception {
        Path program = Files.createDirectories(root.resolve("bin")).resolve("magento");
        Files.writeString(program, "#!/bin/sh\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString(permissions));
    }

    private Finding check(String user, String program) {
        List<Finding> findings = new CommandChecks("/usr/bin:/bin", user)
                .of(List.of(indexer("price", root, program), indexer("stock", root, program)));
        assertEquals(1, findings.size());
        return findings.get(0);
    }

    private static IndexerSettings indexer(String id, Path directory, String program) {
        Duration any = Duration.ofSeconds(1);
        return new IndexerSettings(
                id,
                List.of(program, id),
                directory.toString(),
                any,
                any,
                any,
                any,
                any,
                Map.of(),
                List.of(),
                WhenBusy.SKIP,
                List.of(),
                0,
                JobPolicy.DEFAULT);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            phpx bin/feed.php        | WARNING
            bin/missing.sh --x       | WARNING
            bin/magento cache:clean  | OK
            cd /srv && bin/elsewhere | OK
            A=b program              | OK
            source ./vars && feed    | OK
            www-data php cron.php    | OK
            """)
    void firstProgramOfAShellLineIsChecked(String line, Grade worst) throws Exception {
        program("rwxr-xr-x");
        Path file = Files.writeString(
                root.resolve("line.yaml"), "jobs: { feed: { command: '%s', directory: %s } }".formatted(line, root));
        Configuration configuration =
                new ConfigurationLoader(UnusedRedis.VARIABLES, root, List.of(), () -> "web1").load(file);

        assertThat(new CommandChecks("/usr/bin:/bin", ME).of(configuration))
                .map(Finding::grade)
                .contains(worst)
                .allMatch(grade -> grade.compareTo(worst) <= 0);
    }

    @Test
    void envFileMustExistAndMaySetThePath() throws Exception {
        program("rwxr-xr-x");
        Path file = Files.writeString(
                root.resolve("env.yaml"),
                "jobs: { feed: { command: magento, envFile: .env, directory: %s }, old: { command: /gone, enabled: false } }"
                        .formatted(root));
        Configuration configuration =
                new ConfigurationLoader(UnusedRedis.VARIABLES, root, List.of(), () -> "web1").load(file);
        CommandChecks checks = new CommandChecks("/usr/bin:/bin", ME);

        assertThat(checks.of(configuration))
                .singleElement()
                .returns(Grade.PROBLEM, Finding::grade)
                .asString()
                .contains(".env does not exist");
        Files.writeString(root.resolve(".env"), "PATH=" + root.resolve("bin"));
        assertThat(checks.of(configuration)).map(Finding::grade).containsExactly(Grade.OK);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "false | but the node's user is root",
                "true  | and the node's user is unknown without its local socket"
            })
    void ownerWarningNamesTheNodesUserOnlyIfKnown(boolean userIsAssumed, String ending) throws Exception {
        program("rwxr-xr-x");
        if (ME.equals("root")) {
            Files.setAttribute(root.resolve("bin/magento"), "unix:uid", 65534);
        }
        CommandChecks checks = new CommandChecks("/bin", "root", /* asNodeUser= */ true, userIsAssumed);
        Path program = root.resolve("bin/magento");

        assertThat(checks.of(List.of(indexer("price", root, "bin/magento"))))
                .map(Finding::what)
                .containsExactly(
                        program + " belongs to " + Files.getOwner(program).getName() + ", " + ending);
    }
}
