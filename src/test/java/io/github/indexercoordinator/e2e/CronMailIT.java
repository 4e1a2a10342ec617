package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests the settings that replace cron's mailing of a job's output, on a real node. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
final class CronMailIT extends InstalledFleetSite {
    @Test
    void warnOnOutputReportsMaskedOutputUntilARunPrintsNothing() throws Exception {
        Files.writeString(fleet.file(".env"), "db.password = hunter2\n");
        fleet.define(
                "invoices",
                "command: 'echo; test -e fixed || { echo \"start $(env | grep -c hunter2)\"; echo cannot use hunter2 >&2; }',"
                        + " warnOnOutput: true, maskFile: [.env, .env.local]");
        fleet.start(Setup.BOTH, 1);

        fleet.run("invoices", "first");

        fleet.awaitNotifications(
                1, "opened unexpected-output invoices: invoices succeeded on web1, but printed output");
        assertThat(fleet.problems()).containsExactly("unexpected-output invoices");
        assertThat(fleet.payloads()
                        .get(0)
                        .getJsonObject("problem")
                        .getJsonObject("run")
                        .getJsonArray("lastLines"))
                .contains("start 0", "cannot use ***");
        Files.createFile(fleet.file("fixed"));
        fleet.run("invoices", "second");
        pollSlowly("a silent run ends the problem", () -> fleet.problems().isEmpty());
        fleet.awaitNotifications(1, "resolved unexpected-output invoices");
    }

    @Test
    void notificationsOmitOutputIfOutputTailIsZero() throws Exception {
        fleet.configure("events: { outputTail: 0 }");
        fleet.define("noisy", "command: 'echo private', warnOnOutput: true");
        fleet.define("broken", "command: 'echo private; false'");
        fleet.start(Setup.REDIS, 1);

        fleet.command("trigger --wait noisy broken").awaitExit(1);

        fleet.awaitNotifications(2, "opened");
        assertThat(fleet.payloads().toString()).doesNotContain("private");
    }

    @Test
    void logNamesSuspiciousEnvFileLinesAndMissingFilesButNoValues() throws Exception {
        Files.writeString(fleet.file(".env"), "A=1\nDATABASE=hunter2${A}\n");
        Files.writeString(fleet.file(".env.local"), "A=2\n");
        fleet.define("feed", "envFile: .env, maskFile: missing.env");
        fleet.start(Setup.REDIS, 1);

        fleet.run("feed", "first");

        pollSlowly("the run is logged", () -> fleet.node(1).printed().contains("released"));
        assertThat(fleet.node(1).printed())
                .contains(".env:2: ", "is exported without", "missing.env")
                .doesNotContain("hunter2");
    }

    @Test
    void dotenvOfTheDirectoryIsMaskedByDefault() throws Exception {
        Files.writeString(fleet.file(".env"), "DB_PASSWORD=hunter2\n");
        fleet.define("feed", "command: [sh, -c, 'cat .env && false']");
        fleet.start(Setup.REDIS, 1);

        fleet.command("trigger --wait feed").awaitExit(1);

        fleet.awaitNotifications(1, "opened failing feed");
        assertThat(fleet.payloads().toString()).contains("DB_PASSWORD=***").doesNotContain("hunter2");
        assertThat(fleet.node(1).printed()).doesNotContain("hunter2", "maskFile");
    }

    @Test
    void maskFileAppliesToTheCapturedOutputOfAPrefixedLine() throws Exception {
        Files.writeString(fleet.file(".env"), "DB_PASSWORD=hunter2\n");
        Files.writeString(fleet.file("fail.sh"), "echo cannot use hunter2; exit 3\n");
        fleet.define("feed", "command: []");
        fleet.start(Setup.REDIS, 1);

        fleet.command("exec --slot --capture feed -- sh fail.sh").awaitExit(3);

        fleet.awaitNotifications(1, "opened failing feed");
        assertThat(fleet.payloads().toString()).contains("cannot use ***").doesNotContain("hunter2");
        assertThat(fleet.command("logs feed").awaitExit(0)).contains("cannot use ***");
    }

    @Test
    void jobSetsItsOwnFailureThreshold() throws Exception {
        fleet.define("flaky", "command: 'false', failures: 2");
        fleet.define("strict", "command: 'false'");
        fleet.start(Setup.REDIS, 1);

        fleet.command("trigger --wait flaky").awaitExit(1);
        fleet.command("trigger --wait strict").awaitExit(1);
        fleet.awaitNotifications(1, "opened failing strict");
        assertThat(fleet.notifications()).hasSize(1);

        fleet.command("trigger --wait flaky").awaitExit(1);
        fleet.awaitNotifications(1, "opened failing flaky: flaky failed 2 times");
    }

    @Test
    void triggerOfADisabledJobReportsThatNoRunStarts() throws Exception {
        fleet.define("staged", "enabled: false");
        fleet.start(Setup.REDIS, 1);

        assertThat(fleet.command("trigger staged").awaitExit(0))
                .contains("no run starts")
                .doesNotContain("confirmed");
    }
}
