package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.testing.HungMount;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A mount that never responds fails only the jobs that need it. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
final class HungMountIT extends InstalledFleetSite {
    @Test
    void hungMountFailsOnlyItsOwnJobsUntilItRecovers() throws Exception {
        try (HungMount mount = new HungMount(fleet.file("share"))) {
            List<String> jobs =
                    IntStream.range(0, 10).mapToObj(i -> "shared" + i).toList();
            jobs.forEach(job -> fleet.define(job, "directory: '%s', command: ['true']".formatted(mount.directory())));
            fleet.define("program", "command: ['%s/run']".formatted(mount.directory()));
            fleet.define("import", "");
            fleet.define("feed", "");
            fleet.start(Setup.REDIS, 1);
            fleet.startLongRun("import", "long");

            for (String job : jobs) {
                fleet.trigger(job, "hung");
            }
            fleet.trigger("program", "hung");
            fleet.run("feed", "meanwhile");
            fleet.awaitNotifications(11, "opened failing");

            assertThat(fleet.notifications("opened failing"))
                    .allSatisfy(
                            line -> assertThat(line).contains(mount.directory().toString(), "does not respond"));
            fleet.finishRun("import");
            fleet.awaitDone("import", "long");
            assertThat(fleet.journal()).containsExactly("import", "feed");
            assertThat(fleet.node(1).printed()).doesNotContain("lock-lost");

            mount.recover();
            assertThat(mount.directory()).isDirectory();
            for (String job : jobs) {
                fleet.run(job, "recovered");
            }
            pollSlowly("the jobs have recovered", () -> fleet.problems().equals(List.of("failing program")));
        }
    }

    @Test
    void startThatTimedOutOnAHungMountDoesNotRunAfterTheMountRecovers() throws Exception {
        try (HungMount mount = new HungMount(fleet.file("share-of-web1"))) {
            Files.createDirectory(fleet.file("share-of-web2"));
            fleet.define(
                    "feed",
                    "directory: '%s{node}', retries: [0s, 0s, 0s], timeout: 5s, command: [sh, -c, 'echo \"$PWD\" >> %s']"
                            .formatted(fleet.file("share-of-"), fleet.file("journal")));
            fleet.define("other", "directory: '%s', command: ['true']".formatted(mount.directory()));
            fleet.start(Setup.REDIS, 2);

            fleet.trigger("feed", "first");
            fleet.awaitJournal(fleet.file("share-of-web2").toString());
            mount.recover();
            assertThat(mount.directory()).isDirectory();
            fleet.run("other", "after-the-late-start");

            assertThat(fleet.node(1).printed()).contains("check the mount of " + mount.directory());
            assertThat(fleet.journal()).hasSize(1);
        }
    }

    @Test
    void unusedEnvLocalFileOnAHungMountDoesNotFailTheJob() throws Exception {
        try (HungMount mount = new HungMount(fleet.file("share"))) {
            Files.writeString(fleet.file(".env"), "A=1\n");
            Files.createSymbolicLink(fleet.file(".env.local"), mount.directory().resolve("env"));
            fleet.define("feed", "envFile: .env");
            fleet.start(Setup.REDIS, 1);

            fleet.run("feed", "first");

            assertThat(fleet.journal()).containsExactly("feed");
        }
    }

    @Test
    void configCheckAndExecNameThePathThatHangs() throws Exception {
        try (HungMount mount = new HungMount(fleet.file("share"))) {
            fleet.define("feed", "");
            fleet.start(Setup.REDIS, 1);
            InstalledFleet.Call exec =
                    fleet.shell("TMPDIR=share exec indexer-coordinator -c web1.yaml exec --slot feed -- true");
            InstalledFleet.Call check =
                    fleet.shell("COORDINATOR_INCLUDE='%s/*.yaml' exec indexer-coordinator config check"
                            .formatted(mount.directory()));

            assertThat(exec.awaitExit(127)).contains("the temporary directory share does not respond");
            assertThat(check.awaitExit(78)).contains(mount.directory() + "/*.yaml does not respond");
        }
    }
}
