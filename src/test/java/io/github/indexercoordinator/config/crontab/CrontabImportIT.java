package io.github.indexercoordinator.config.crontab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.host.ThisUser;
import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.Ports;
import io.github.indexercoordinator.testing.Signal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a crontab under Debian's cron, whose clock the test sets, and then as imported jobs on a node. */
@Tag("slow")
final class CrontabImportIT {
    private static final int LINES = 34;
    private static final String ZONE = "Europe/Berlin";
    private static final String RECORDER = """
        #!/bin/sh
        {
          printf '<%s>\\n' "$@" "$(pwd -P)"
          env | grep -E '^(HOME|PATH|SHELL|LOGNAME|APP|PADDED|LITERAL|EMPTY|NUMBER|MODE|TZ)=' | sort
          cat
        } >BASE/draft.$$
        mv BASE/draft.$$ "BASE/records/$1"
        """;

    /** Private mounts hide the host's crontabs, {@code /etc/environment} and {@code sendmail}. */
    private static final String CRON = """
        for folder in /run /var/spool/cron /etc/cron.d; do mount -t tmpfs -o mode=755 none $folder; done
        touch empty
        for file in /etc/crontab /etc/environment /usr/sbin/sendmail; do [ ! -e $file ] || mount --bind empty $file; done
        install -D -m 600 crontab /var/spool/cron/crontabs/root
        export FAKETIME_TIMESTAMP_FILE=$PWD/clock FAKETIME_NO_CACHE=1 FAKETIME_FMT=%s NO_FAKE_STAT=1
        LD_PRELOAD=$(echo /usr/lib/*/faketime/libfaketime.so.1) exec /usr/sbin/cron -f -L 0
        """;

    @TempDir
    Path base;

    @Test
    void importedJobsMatchCronInTimesArgumentsAndEnvironment() throws Exception {
        assumeTrue(ThisUser.isRoot(), "only root can start cron");
        assumeTrue(
                Files.exists(Path.of("/usr/sbin/cron")) && Files.exists(Path.of("/usr/bin/faketime")),
                "needs cron and faketime");
        List<IndexerSettings> jobs = importCrontab(createFiles());
        assertThat(jobs).hasSize(LINES).allMatch(IndexerSettings::hasCommand);

        Map<Integer, String> underCron = runCron(jobs);

        try (CoordinatorProcess node = start("-c", "c.yaml", "run")) {
            Eventually.eventually("the node has started", () -> (node.out() + node.err()).contains("started"));
            try (CoordinatorProcess trigger = start(Stream.concat(
                            Stream.of("-c", "c.yaml", "trigger"), jobs.stream().map(IndexerSettings::id))
                    .toArray(String[]::new))) {
                assertThat(trigger.exitCode()).as(trigger::err).isZero();
            }
            Map<Integer, String> asJobs = new TreeMap<>();
            Eventually.eventually("all jobs have run", () -> {
                asJobs.putAll(takeRecords());
                return asJobs.size() == LINES;
            });
            node.signal("TERM");
            assertThat(node.exitCode()).isZero();
            // Where the crontab sets no PATH, a job also searches the other standard directories.
            String path = "\nPATH=" + CronHost.local(Map.of()).environment().pathOfJobs() + "\n";
            assertThat(asJobs)
                    .allSatisfy((line, record) -> assertThat(record)
                            .isEqualTo(underCron.getOrDefault(line, "").replace("\nPATH=/usr/bin:/bin\n", path)));
        }
    }

    private Path createFiles() throws IOException {
        for (String folder : List.of("bin", "home", "records", "app/sub dir")) {
            Files.createDirectories(base.resolve(folder));
        }
        Files.createSymbolicLink(base.resolve("link"), base.resolve("app"));
        Files.createFile(base.resolve("app/orders.csv"));
        Files.writeString(base.resolve("app/vars"), "export MODE=sourced\n");
        Files.writeString(base.resolve("bin/record"), RECORDER.replace("BASE", base.toString()));
        Files.setPosixFilePermissions(base.resolve("bin/record"), PosixFilePermissions.fromString("rwx------"));
        String crontab = Files.readString(Path.of("src/test/resources/crontab/varied.crontab"))
                .replace("BASE", base.toString());
        return Files.writeString(base.resolve("crontab"), crontab);
    }

    private List<IndexerSettings> importCrontab(Path crontab) throws Exception {
        try (CoordinatorProcess importer = CoordinatorProcess.start(
                base,
                builder -> builder.redirectInput(crontab.toFile())
                        .environment()
                        .putAll(Map.of("TZ", ZONE, "HOME", "/root")),
                "config",
                "import")) {
            assertThat(importer.exitCode()).as(importer::err).isZero();
            Files.writeString(base.resolve("cron.yaml"), importer.out());
        }
        Path main = Files.writeString(
                base.resolve("c.yaml"),
                "{ include: cron.yaml, maxRuns: 4, redis: { topology: none }, http: { port: " + Ports.free() + " } }");
        return List.copyOf(new ConfigurationLoader(Map.of(), base, List.of(), () -> "web1")
                .load(main)
                .indexers()
                .values());
    }

    private CoordinatorProcess start(String... arguments) throws IOException {
        return CoordinatorProcess.start(
                base,
                builder -> {
                    builder.environment().remove("TZ");
                    builder.environment().put("LC_ALL", "C.UTF-8");
                },
                arguments);
    }

    /**
     * Sets cron's clock to one slot of each job and to the same time on the next day, and checks which lines it starts.
     */
    private Map<Integer, String> runCron(List<IndexerSettings> jobs) throws Exception {
        Instant time = Instant.parse("2027-01-01T00:00:00Z");
        setClock(time);
        ProcessBuilder builder = new ProcessBuilder("unshare", "--mount", "sh", "-ec", CRON)
                .directory(base.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().put("TZ", ZONE);
        Process cron = builder.start();
        Map<Integer, String> records = new TreeMap<>();
        try {
            Eventually.eventually("cron has started", () -> isIdle(cron));
            for (int step = 0; step < 2 * LINES; step++) {
                // After a clock jump of more than three hours, cron does not catch up on the skipped minutes.
                Instant tomorrow = time.plus(Duration.ofDays(1));
                Instant now = step % 2 == 0 ? next(jobs.get(step / 2), tomorrow) : tomorrow;
                Map<Integer, String> started = runMinute(cron, now);
                assertThat(started.keySet())
                        .as("the lines at %s", now)
                        .containsExactlyElementsOf(IntStream.rangeClosed(1, LINES)
                                .filter(line -> next(jobs.get(line - 1), now.minusSeconds(1))
                                        .equals(now))
                                .boxed()
                                .toList());
                records.putAll(started);
                time = now;
            }
        } finally {
            cron.destroyForcibly().waitFor();
        }
        return records;
    }

    private static Instant next(IndexerSettings job, Instant after) {
        return job.schedules().get(0).next(after);
    }

    /** The first and the last line run every minute, so all others have started when those two have. */
    private Map<Integer, String> runMinute(Process cron, Instant time) throws Exception {
        setClock(time);
        Eventually.eventually("cron has run " + time, () -> {
            if (Files.exists(base.resolve("records/1"))
                    && Files.exists(base.resolve("records/" + LINES))
                    && isIdle(cron)) {
                return true;
            }
            Signal.send("CHLD", cron.pid()); // Wakes cron from its sleep.
            return false;
        });
        return takeRecords();
    }

    /** A background process is no longer cron's child, but is still in its mount namespace. */
    private static boolean isIdle(Process cron) throws IOException {
        String status = Files.readString(Path.of("/proc/" + cron.pid() + "/stat"));
        Process others = new ProcessBuilder("pgrep", "--ns", Long.toString(cron.pid()), "--nslist", "mnt").start();
        return others.inputReader().lines().count() == 1 && status.contains("(cron) S");
    }

    private void setClock(Instant time) throws IOException {
        Files.move(
                Files.writeString(base.resolve("clock.new"), time.getEpochSecond() + 1 + "\n"),
                base.resolve("clock"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private Map<Integer, String> takeRecords() throws IOException {
        Map<Integer, String> records = new TreeMap<>();
        for (int line = 1; line <= LINES; line++) {
            Path file = base.resolve("records/" + line);
            if (Files.exists(file)) {
                records.put(line, Files.readString(file));
                Files.delete(file);
            }
        }
        return records;
    }
}
