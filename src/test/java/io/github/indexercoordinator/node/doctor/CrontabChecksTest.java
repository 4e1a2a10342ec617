package io.github.indexercoordinator.node.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.crontab.CronEnvironments;
import io.github.indexercoordinator.config.crontab.CronHost;
import io.github.indexercoordinator.config.host.HostZone;
import io.github.indexercoordinator.testing.UnusedRedis;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("gate")
final class CrontabChecksTest {
    private static final String JOBS = """
        defaults: { directory: /srv/shop }
        jobs:
          report: { command: php artisan report --key=hunter2 }
          feed: { command: [bin/feed, de] }
          ping: { command: "curl -s https://shop.test/cron | tee last" }
          warm: { command: "curl -fs https://shop.test/warm || bin/alert" }
          build: { command: git pull && bin/build }
          make: { command: make report }
          staged: { command: bin/staged, enabled: false }
          prefixed: { command: [] }
        """;

    private static final String SCHEDULED_JOBS = """
        defaults: { directory: /srv }
        jobs:
          feed: { command: bin/feed, schedule: "0 * * * *" }
          tokyo: { command: bin/tokyo, schedule: "0 9 * * *", scheduleZone: Asia/Tokyo }
          staged: { command: bin/staged, schedule: "0 * * * *", enabled: false }
          upload: { command: bin/upload, after: [feed] }
          manual: { command: bin/manual }
          prefixed: { command: [], expectSchedule: "0 * * * *" }
        """;

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        cd /srv/shop && php artisan report --key=hunter2 >/dev/null 2>&1    ¦ report
        nice /usr/bin/php8.2 /srv/shop/artisan report "--key=hunter2"       ¦ report
        /bin/bash -l -c 'cd $SHOP; flock -n /tmp/feed ./bin/feed de >> log' ¦ feed
        [ -d /srv ] && ~/shop/bin/feed de                                   ¦ feed
        /usr/bin/curl -s https://shop.test/cron                             ¦ ping
        cd $SHOP && $PY artisan report --key=hunter2                        ¦ report
        cd /srv/shop && bin/build                                           ¦ build
        cd /srv/shop && make report                                         ¦ make
        curl -fs https://shop.test/warm                                     ¦ warm
        cd /srv/shop && bin/other || bin/alert                              ¦ ´´
        su shop -s /bin/sh -c 'cd /srv/shop && bin/feed de'                 ¦ feed
        runuser -u shop -- /srv/shop/bin/feed de                            ¦ feed
        /srv/shop/bin/feed de --quiet                                       ¦ feed
        cd /srv/other && git pull && make report                            ¦ ´´
        /srv/shop/bin/feed fr                                               ¦ ´´
        cd /srv/other && php artisan report --key=hunter2                   ¦ ´´
        /srv/shop/bin/staged                                                ¦ ´´
        indexer-coordinator exec -q --slot feed -- /srv/shop/bin/feed de    ¦ ´´
        indexer-coordinator exec --slot feed -- sh -c 'cd /srv/shop && bin/feed de' ¦ ´´
        """)
    void crontabLineThatRunsAJobsCommandIsFound(String line, String job) throws Exception {
        Path crontab = folder.resolve("spool/shop");

        List<String> found = findings(JOBS, "SHOP=/srv/shop\nPY=/opt/bin/python3\n@daily " + line).stream()
                .map(Finding::what)
                .toList();
        assertThat(found.get(0)).isEqualTo("compared the jobs with " + crontab);
        assertThat(found.subList(1, found.size()))
                .isEqualTo(
                        job.isEmpty()
                                ? List.of()
                                : List.of(crontab + ":3 runs the command of " + job + " without its lock"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        @hourly bin/feed                                     ¦ lock; remove this call on every server
        30 * * * * bin/feed                                  ¦ add them to the job's schedule
        @hourly bin/upload                                   ¦ lock; remove this call
        @hourly cd /srv && bin/manual                        ¦ exec -q --slot manual -- sh -c 'COMMAND'
        @hourly bin/manual > 'a b'                           ¦ move the command into a script
        @hourly bin/manual%input                             ¦ keep an unescaped % and its input after
        * * * * * sleep 30; bin/manual                       ¦ one run per minute
        @hourly sleep 1800; bin/feed                         ¦ add them to the job's schedule
        @hourly $IC exec prefixed -- bin/dump > dump.sql     ¦ a skipped call exits 0 without output
        @reboot bin/feed                                     ¦ exec feed -- sh -c 'COMMAND'
        @hourly $IC exec feed -- bin/feed                    ¦ starts feed in addition to its schedule
        @hourly cd /srv/bin && $IC exec feed -- ./feed       ¦ in addition to its schedule
        @hourly $IC exec feed -- sh -c 'cd bin && ./feed'    ¦ in addition to its schedule
        @hourly sh -c 'cd /srv; $IC exec feed -- bin/feed'   ¦ in addition to its schedule
        @hourly $IC exec --group shop -- bin/feed            ¦ in addition to its schedule
        @hourly $IC exec --slot prefixed -- bin/feed         ¦ in addition to its schedule
        @hourly $IC trigger -q staged feed 2>&1 | logger     ¦ in addition to its schedule
        @hourly $IC -c CONFIG trigger --id x feed            ¦ in addition to its schedule
        @daily java -jar /opt/indexer-coordinator.jar trigger feed ¦ in addition to its schedule
        30 * * * * $IC trigger --slot feed                   ¦ add them to the job's schedule
        0,30 * * * * $IC exec --slot feed -- bin/feed        ¦ add them to the job's schedule
        0 9 * * * $IC trigger --slot tokyo                   ¦ add them to the job's schedule
        @hourly $IC trigger --slot=30s feed                  ¦ in addition to its schedule
        @hourly $IC exec --slot feed -- bin/other            ¦ a job name of its own
        @hourly $IC trigger manual                           ¦ add --slot
        @hourly $IC exec manual -- sh -c 'cd /srv && bin/manual' ¦ add --slot
        @hourly $IC exec prefixed -- bin/other               ¦ add --slot
        """)
    void crontabLineThatDuplicatesOrDisplacesRunsIsAWarning(String line, String warning) throws Exception {
        assertThat(warnings(SCHEDULED_JOBS, line)).singleElement().asString().contains(warning);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@hourly $IC exec -q --slot feed -- bin/feed",
                "@daily $IC trigger --slot feed tokyo manual",
                "5 * * * * $IC trigger --slot=10m feed",
                "@hourly $IC trigger --slot=0s feed",
                "@hourly $IC exec --wait feed -- bin/cleanup",
                "@hourly $IC exec --slot prefixed -- bin/other",
                "@hourly $IC trigger --id=x manual",
                "@hourly $IC trigger staged",
                "@hourly $IC logs feed",
                "@hourly $IC -c",
                "@hourly $IC -c /srv/other.yaml trigger feed",
                "@hourly COORDINATOR_CONFIG=/srv/other.yaml $IC trigger feed",
                "@hourly bin/import && $IC trigger feed",
                "* * * * * sleep 30; $IC trigger manual",
                "@reboot $IC trigger feed"
            })
    void harmlessOrDeliberateCrontabLineCausesNoWarning(String line) throws Exception {
        assertThat(warnings(SCHEDULED_JOBS, line)).isEmpty();
    }

    @Test
    void remedyKeepsExactlyOneScheduler() throws Exception {
        assertThat(warnings(SCHEDULED_JOBS, "@hourly bin/feed"))
                .singleElement()
                .asString()
                .doesNotContain("exec ", "add them");
        assertThat(warnings(SCHEDULED_JOBS, "@hourly bin/manual"))
                .singleElement()
                .asString()
                .doesNotContain("remove");
    }

    @Test
    void slotIsNotRecommendedWithoutASharedStore() throws Exception {
        String jobs = SCHEDULED_JOBS + "redis: { topology: none }";

        assertThat(warnings(jobs, "@hourly bin/manual"))
                .singleElement()
                .asString()
                .contains("exec manual -- sh -c");
        assertThat(warnings(jobs, "@hourly $IC exec manual -- sh -c 'cd /srv && bin/manual'"))
                .isEmpty();
    }

    @Test
    void crontabCheckFollowsSymlinksToDirectories() throws Exception {
        Path shop = Files.createDirectory(folder.resolve("shop"));
        Path current = Files.createSymbolicLink(folder.resolve("current"), shop);
        String jobs = "jobs: { feed: { command: bin/feed, directory: %s } }";

        assertThat(warnings(jobs.formatted(shop), "@daily cd " + current + " && bin/feed"))
                .hasSize(1);
        assertThat(warnings(jobs.formatted(current), "@daily " + shop + "/bin/feed"))
                .hasSize(1);
    }

    @Test
    void linkToAProgramMatchesOnlyUnderTheSameName() throws Exception {
        Path program = Files.createFile(folder.resolve("feed"));
        Path bin = Files.createDirectory(folder.resolve("bin"));
        String jobs = "jobs: { feed: { command: [" + program + "] } }";

        assertThat(warnings(jobs, "@daily " + Files.createSymbolicLink(bin.resolve("feed"), program)))
                .hasSize(1);
        assertThat(warnings(jobs, "@daily " + Files.createSymbolicLink(bin.resolve("purge"), program)))
                .isEmpty();
    }

    @Test
    void suggestedExecPrefixKeepsTheCrontabsShell() throws Exception {
        assertThat(warnings(SCHEDULED_JOBS, "SHELL=/bin/bash\n@hourly source .env && bin/manual"))
                .singleElement()
                .asString()
                .contains("manual -- $SHELL -c 'COMMAND'");
    }

    @Test
    void warningForAnImportedLineAdvisesKeepingTheLineIfItsWorkDiffers() throws Exception {
        assertThat(warnings(SCHEDULED_JOBS, "@hourly $IC exec -q --slot prefixed -- /bin/sh -c 'STORE=fr bin/feed'"))
                .singleElement()
                .asString()
                .contains("keep the line if its user, variables or input");
    }

    private List<String> warnings(String jobs, String line) throws Exception {
        return findings(
                        jobs,
                        "IC=/opt/bin/indexer-coordinator\n" + line.replace(" CONFIG", " " + folder.resolve("c.yaml")))
                .stream()
                .skip(1)
                .map(Finding::line)
                .toList();
    }

    @Test
    void usersCrontabsAreFoundInEitherLayout() throws Exception {
        assertThat(CrontabChecks.spoolIn(folder)).isEqualTo(folder);

        Path debian = Files.createDirectory(folder.resolve("crontabs"));

        assertThat(CrontabChecks.spoolIn(folder)).isEqualTo(debian);
    }

    private List<Finding> findings(String jobs, String crontab) throws Exception {
        Path spool = Files.createDirectories(folder.resolve("spool"));
        Files.writeString(spool.resolve("shop"), crontab + "\n");
        Configuration configuration = new ConfigurationLoader(UnusedRedis.VARIABLES, folder, List.of(), () -> "web1")
                .load(Files.writeString(folder.resolve("c.yaml"), jobs));
        CrontabChecks checks = new CrontabChecks(
                configuration,
                new CronHost(
                        "shop",
                        Map.of("shop", "/srv"),
                        new HostZone(ZoneId.of("UTC"), HostZone.Source.LOCALTIME_FILE),
                        /* isCronie= */ false,
                        CronEnvironments.PLAIN));
        checks.checkUsers(spool);
        return checks.findings();
    }
}
