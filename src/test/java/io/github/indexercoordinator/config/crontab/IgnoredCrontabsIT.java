package io.github.indexercoordinator.config.crontab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.config.host.ThisUser;
import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.HostPrograms;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the files that an import takes from {@code /etc/cron.d} with those that Debian's cron runs. */
@Tag("gate")
final class IgnoredCrontabsIT {
    /** Private mounts hide the host's crontabs. Each file has a line that records its name when cron starts. */
    private static final String FILES = """
        for folder in /run /var/spool/cron /etc/cron.d; do mount -t tmpfs -o mode=755 none $folder; done
        : > empty; mount --bind empty /etc/crontab
        umask 022; mkdir -p ran /etc/cron.d/old; here=$PWD; cd /etc/cron.d
        for name in shop shop.dpkg-old shop.cron shop.rpmsave writable foreign executable invalid stranger comment; do
          echo "@reboot root touch $here/ran/$name" > $name
        done
        printf '@reboot root touch %s/ran/unfinished' $here > unfinished
        printf '# no line break' >> comment
        echo '0 6 * * 1#2 root true' >> invalid
        echo '@daily no-such-user true' >> stranger
        echo 'Read this first.' > README.txt
        chmod g+w writable; chown 65534 foreign; chmod +x executable; cd $here
        """;

    private static final Pattern RUNS = Pattern.compile("ran/(\\S+)\\n  # NOT IMPORTED. It runs at boot");

    @TempDir
    Path base;

    @BeforeEach
    void needsRootAndCron() {
        assumeTrue(ThisUser.isRoot() && Files.exists(Path.of("/usr/sbin/cron")), "needs root and cron");
        assumeTrue(HostPrograms.succeeds("unshare", "--mount", "true"), "needs a mount namespace");
    }

    @Test
    void importSelectsExactlyTheFilesThatCronRuns() throws Exception {
        List<String> imported = imported("");
        Process cron = new ProcessBuilder("unshare", "--mount", "sh", "-ec", FILES + "exec /usr/sbin/cron -f -L 0")
                .directory(base.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            Eventually.eventually(
                    "cron has run its files",
                    () -> Files.exists(base.resolve("ran/shop"))
                            && cron.children().findAny().isEmpty()
                            && Files.readString(Path.of("/proc/" + cron.pid() + "/stat"))
                                    .contains("(cron) S"));
        } finally {
            cron.destroyForcibly().waitFor();
        }

        try (Stream<Path> ran = Files.list(base.resolve("ran"))) {
            assertThat(imported)
                    .containsExactlyInAnyOrderElementsOf(
                            ran.map(file -> file.getFileName().toString()).toList())
                    .containsExactlyInAnyOrder("shop", "executable", "invalid", "comment");
        }
    }

    @Test
    void importFollowsCroniesRulesForIgnoredFiles() throws Exception {
        assertThat(imported("mount -t tmpfs none /etc/pam.d; touch /etc/pam.d/crond; rm /etc/cron.d/README.txt\n"))
                .containsExactlyInAnyOrder("shop", "shop.dpkg-old", "shop.cron", "invalid", "stranger", "comment");
    }

    @Test
    void doctorChecksTheValidLinesOfAFileWithAnInvalidLine() throws Exception {
        Files.writeString(
                base.resolve("c.yaml"),
                "redis: { topology: none }\njobs: { feed: { command: [/bin/echo, feed], directory: / } }");
        String setup = "echo '@daily root cd / && /bin/echo feed' >> /etc/cron.d/invalid\n";

        try (CoordinatorProcess doctor = withFiles(setup + "exec \"$@\"", "doctor", "-c", "c.yaml")) {
            var unused = doctor.exitCode();
            assertThat(doctor.out()).contains("/etc/cron.d/invalid:3 runs the command of feed without its lock");
        }
    }

    private CoordinatorProcess withFiles(String script, String... arguments) throws Exception {
        return CoordinatorProcess.start(
                base,
                builder ->
                        builder.command().addAll(0, List.of("unshare", "--mount", "sh", "-ec", FILES + script, "sh")),
                arguments);
    }

    private List<String> imported(String setup) throws Exception {
        try (CoordinatorProcess importer = withFiles(setup + "exec \"$@\" /etc/cron.d/*", "config", "import")) {
            assertThat(importer.exitCode()).as(importer::err).isEqualTo(65);
            assertThat(importer.err()).contains("invalid:2").doesNotContain("README");
            assertThat(importer.out())
                    .contains("NOT IMPORTED. Cron ignores this file", "Check whether cron really runs");
            return RUNS.matcher(importer.out())
                    .results()
                    .map(found -> found.group(1))
                    .toList();
        }
    }
}
