package io.github.indexercoordinator.project;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.project.ScratchProject.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code scripts/release} with stand-ins for {@code scripts/package}, Docker and GitHub's client. */
@Tag("gate")
final class ReleaseScriptTest {
    private static final String RELEASE = "GITHUB_SERVER_URL=https://git.example GITHUB_REPOSITORY=Shop/Coordinator"
            + " GITHUB_ACTOR=bot GH_TOKEN=hunter REGISTRY=registry.example scripts/release ";

    private static final String CHANGELOG = """
            # Changelog

            ## 1.2.30

            Newer.

            ## VERSION

            - See [the guide](docs/jobs.md#pipes), [a site](https://example.com/) and
              [older changes](#120).
            - Second item.

            ```yaml
            a: 1
            b: 2
            ```

            ## 1.2.0

            Older.
            """;

    private static final String PACKAGE = """
            #!/usr/bin/env bash
            rm -rf target/dist && mkdir -p target/dist && cd target/dist
            name=indexer-coordinator
            for file in ${name}{,.jar,.cdx.json,-magento-locks-$V.zip,_${V}_$ARCH.deb,-$V-linux-$ARCH.tar.gz}; do
              echo "$ARCH" >"$file"
            done
            sha256sum $name* >SHA256SUMS
            """;

    private static final String DOCKER = """
            #!/usr/bin/env bash
            echo "docker $*" >>calls
            case $1 in
              run) echo "indexer-coordinator ${REPORTED:-$V}" ;;
              save) echo "$ARCH" >"$3" ;;
              load) test -f "$4" ;;
              login) cat >password ;;
              push) test ! -e registry-is-down ;;
            esac
            """;

    private final ScratchProject project;

    ReleaseScriptTest(@TempDir Path folder) {
        project = new ScratchProject(folder);
    }

    @BeforeEach
    void createProject() throws Exception {
        assumeTrue(project.shell("command -v perl").exitCode() == 0, "needs perl");
        project.copyScript("scripts/release");
        project.writeProgram("scripts/package", PACKAGE);
        project.writeProgram("bin/docker", DOCKER);
        project.writeProgram("bin/dpkg-deb", "#!/bin/sh\necho \"$ARCH\"\n");
        project.writeProgram("bin/gh", "#!/bin/sh\necho \"gh $*\" >>calls\n");
        setVersion("1.2.3");
    }

    private void setVersion(String version) throws Exception {
        String pom = Files.readString(Path.of("pom.xml"));
        project.write("pom.xml", pom.replaceFirst("<version>.*</version>", "<version>" + version + "</version>"));
        project.write("CHANGELOG.md", CHANGELOG.replace("VERSION", version));
        project.write("docs/examples/embedding/pom.xml", "<version>" + version + "</version>");
        project.write("docs/examples/spring-boot/pom.xml", "<version>" + version + "</version>");
        project.write("docs/reference/embedding.md", "<version>" + version + "</version>");
    }

    private void build(String version, String... architectures) throws Exception {
        for (String architecture : architectures) {
            project.output("ARCH=" + architecture + " V=" + version + " " + RELEASE + "build v" + version);
        }
        project.write("calls", "");
    }

    private List<String> calls() throws Exception {
        return project.output("cat calls").lines().toList();
    }

    private void assertRefused(String line, String message) throws Exception {
        Result result = project.shell(line);
        assertThat(result.exitCode()).as(result.output()).isEqualTo(1);
        assertThat(result.output()).contains(message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"check v1.2.4", "check 1.2.3", "build v1.2", "assemble v1.2.30", "publish v1.2.3-rc1"})
    void aTagThatDiffersFromThePomIsRefused(String arguments) throws Exception {
        assertRefused(RELEASE + arguments, "pom.xml has the version 1.2.3");
        assertThat(project.root().resolve("calls")).doesNotExist();
    }

    @Test
    void aSnapshotOrAVersionWithoutNotesIsRefused() throws Exception {
        project.write("CHANGELOG.md", "## 1.2.30\n\nNewer.\n\n## 1.2.3\n\n## 1.2.0\n\nOlder.\n");
        assertRefused(RELEASE + "check v1.2.3", "no section '## 1.2.3'");

        setVersion("1.2.3-SNAPSHOT");
        assertRefused(RELEASE + "check v1.2.3-SNAPSHOT", "is a snapshot");
    }

    @Test
    void anExampleWithAnOldVersionIsRefused() throws Exception {
        project.write("docs/reference/embedding.md", "<version>1.2.0</version>");
        assertRefused(RELEASE + "check v1.2.3", "embedding.md lacks the version 1.2.3");
    }

    @Test
    void anImageThatReportsADifferentVersionIsRefused() throws Exception {
        assertRefused("ARCH=amd64 V=1.2.3 REPORTED=1.2.2 " + RELEASE + "build v1.2.3", "does not report");
    }

    @Test
    void bothArchitecturesShareOneChecksumFile() throws Exception {
        build("1.2.3", "amd64", "arm64");

        project.output(RELEASE + "assemble v1.2.3");

        assertThat(project.output("cd target/release/files && sha256sum --check SHA256SUMS")
                        .lines())
                .containsExactlyInAnyOrder(
                        "indexer-coordinator: OK",
                        "indexer-coordinator.jar: OK",
                        "indexer-coordinator.cdx.json: OK",
                        "indexer-coordinator-magento-locks-1.2.3.zip: OK",
                        "indexer-coordinator_1.2.3_amd64.deb: OK",
                        "indexer-coordinator_1.2.3_arm64.deb: OK",
                        "indexer-coordinator-1.2.3-linux-amd64.tar.gz: OK",
                        "indexer-coordinator-1.2.3-linux-arm64.tar.gz: OK");
        assertThat(project.output("cat target/release/notes.md")).isEqualTo("""
                - See [the guide](https://git.example/Shop/Coordinator/blob/v1.2.3/docs/jobs.md#pipes), \
                [a site](https://example.com/) and \
                [older changes](https://git.example/Shop/Coordinator/blob/v1.2.3/CHANGELOG.md#120).
                - Second item.

                ```yaml
                a: 1
                b: 2
                ```

                """);
    }

    @Test
    void missingOrDamagedFilePreventsPublishing() throws Exception {
        build("1.2.3", "amd64");
        assertRefused(RELEASE + "publish v1.2.3", "arm64.deb is missing");
        assertThat(calls()).isEmpty();

        build("1.2.3", "arm64");
        project.write("target/release/amd64/indexer-coordinator.jar", "truncated");
        assertRefused(RELEASE + "publish v1.2.3", "indexer-coordinator.jar does not match its checksum");
        assertThat(calls()).isEmpty();
    }

    @Test
    void theImageIsPushedBeforeTheReleaseIsCreated() throws Exception {
        build("1.2.3", "amd64", "arm64");
        String image = "registry.example/shop/coordinator:1.2.3";

        project.output(RELEASE + "publish v1.2.3");

        assertThat(calls())
                .containsSubsequence(
                        "docker push --quiet " + image + "-amd64",
                        "docker push --quiet " + image + "-arm64",
                        "docker manifest create --amend " + image + " " + image + "-amd64 " + image + "-arm64",
                        "docker manifest push --purge " + image)
                .noneMatch(call -> call.contains("hunter"))
                .last()
                .asString()
                .startsWith("gh release create v1.2.3 --repo Shop/Coordinator --verify-tag")
                .contains("notes.md", "SHA256SUMS", "amd64.deb", "arm64.tar.gz")
                .doesNotContain("--prerelease", "image.tar");
        assertThat(project.output("cat password")).isEqualTo("hunter\n");
    }

    @Test
    void aFailedPushCreatesNoRelease() throws Exception {
        build("1.2.3", "amd64", "arm64");
        project.write("registry-is-down", "");

        assertThat(project.shell(RELEASE + "publish v1.2.3").exitCode()).isNotZero();
        assertThat(calls()).noneMatch(call -> call.startsWith("gh ") || call.contains("manifest"));
    }

    @Test
    void aVersionWithASuffixIsAPrerelease() throws Exception {
        setVersion("1.3.0-rc1");
        build("1.3.0-rc1", "amd64", "arm64");

        project.output(RELEASE + "publish v1.3.0-rc1");

        assertThat(calls()).last().asString().contains("--prerelease");
    }
}
