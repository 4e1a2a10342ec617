package io.github.indexercoordinator.node.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.testing.UnusedRedis;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PermissionChecksTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "redis: { password: abc }",
                "mysql: { uri: 'mysql://u:a%2Fb@h/d' }",
                "http: { token: '${UNSET:-hunter2}' }",
                "notify: { targets: [slack: 'https://h/a'] }",
                "defaults: { env: { API_KEY: hunter2 } }",
                "defaults: { command: [a, --password, hunter2] }"
            })
    void fileWithASecretMayBeGroupReadableButNotWorldReadable(String yaml) throws Exception {
        assertThat(check(yaml, "rw-r-----")).isEmpty();
        assertThat(check(yaml, "rw-r--r--")).singleElement().asString().contains("c.yaml contains a secret");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "redis: { password: '${PW}' }",
                "mysql: { uri: 'mysql://u:${PW}@h/d' }",
                "lock: { keyPrefix: locks } # password: example",
                "x-loop: &a [*a]"
            })
    void aFileWithoutSecretsMayBeReadableByAll(String yaml) throws Exception {
        assertThat(check(yaml, "rw-r--r--")).isEmpty();
    }

    @Test
    void shippedConfigurationContainsNoSecret() throws Exception {
        assertThat(check(Files.readString(Path.of("conf/coordinator.yaml")), "rw-r--r--"))
                .isEmpty();
    }

    @Test
    void worldReadablePasswordFileIsReported() throws Exception {
        chmod(Files.writeString(folder.resolve("redis.txt"), "hunter2"), "rw-r--r--");

        assertThat(check("redis: { passwordFile: redis.txt }", "rw-r--r--"))
                .singleElement()
                .asString()
                .contains("redis.txt contains");
    }

    @Test
    void worldWritableConfigurationOrDirectoryIsReported() throws Exception {
        assertThat(check("node: a", "rw-rw-rw-"))
                .singleElement()
                .asString()
                .contains("c.yaml is writable by all users");

        chmod(folder, "rwxrwxrwx");
        assertThat(check("node: a", "rw-r-----")).singleElement().asString().contains(folder + " is writable");

        Files.setAttribute(folder, "unix:mode", 01777);
        assertThat(check("node: a", "rw-r-----")).isEmpty();
    }

    @Test
    void worldWritableIncludedFileOrDirectoryIsReported() throws Exception {
        String main = "{ redis: { topology: none }, http: { port: 0 }, door: { socket: door }, include: jobs.d/* }";
        Path jobs = Files.createDirectory(folder.resolve("jobs.d"));
        chmod(jobs, "rwxr-xr-x");
        chmod(Files.writeString(jobs.resolve("a.yaml"), "indexers: { a: {} }"), "rw-r--r--");
        chmod(Files.writeString(jobs.resolve("b.yaml"), "indexers: { b: {} }"), "rw-rw-rw-");
        assertThat(check(main, "rw-r-----")).singleElement().asString().contains("b.yaml is writable by all users");

        chmod(jobs.resolve("b.yaml"), "rw-r--r--");
        chmod(jobs, "rwxrwxrwx");
        assertThat(check(main, "rw-r-----")).singleElement().asString().contains(jobs + " is writable by all users");
    }

    @Test
    void groupWriteAccessIsReportedExceptForTheOwnersPrivateGroup() {
        assertThat(PermissionChecks.otherWriters(0660, "root", "www-data")).contains("members of the group www-data");
        assertThat(PermissionChecks.otherWriters(0640, "root", "www-data")).isEmpty();
        assertThat(PermissionChecks.otherWriters(0660, "deploy", "deploy")).isEmpty();
    }

    private List<Finding> check(String yaml, String mode) throws Exception {
        Path file = Files.writeString(folder.resolve("c.yaml"), yaml);
        chmod(file, mode);
        return PermissionChecks.of(new ConfigurationLoader(
                        UnusedRedis.unlessSetIn(yaml, Map.of("PW", "hunter2")), folder, List.of(), () -> "web1")
                .load(file));
    }

    private static void chmod(Path path, String mode) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
    }
}
