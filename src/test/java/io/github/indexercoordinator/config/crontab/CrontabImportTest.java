package io.github.indexercoordinator.config.crontab;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.OnInterrupt;
import io.github.indexercoordinator.config.host.HostZone;
import io.github.indexercoordinator.testing.UnusedRedis;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how crontab lines are converted to jobs. {@code CrontabImportIT} compares the jobs with the real cron. */
final class CrontabImportTest {
    private static final CronHost DEBIAN = new CronHost(
            "www-data",
            Map.of("www-data", "/var/www"),
            new HostZone(ZoneId.of("Europe/Berlin"), HostZone.Source.LOCALTIME_FILE),
            /* isCronie= */ false,
            CronEnvironments.PLAIN);

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "> /proc/1/fd/1 2>/proc/1/fd/2",
                ">>/proc/1/fd/1 2>&1",
                "&> /proc/1/fd/1",
                "1>\"/proc/1/fd/1\"",
                ">/dev/null 2>/proc/1/fd/2",
                ">/proc/$(cat /var/run/crond.pid)/fd/1 2>&1"
            })
    void finalRedirectionToTheContainersLogIsRemoved(String redirection) throws Exception {
        String yaml = imported("0 3 * * * php bin/sync.php " + redirection, DEBIAN);

        assertThat(load(yaml).indexers().values())
                .singleElement()
                .returns(List.of("/bin/sh", "-c", "php bin/sync.php"), IndexerSettings::command);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dump >out.sql 2>/proc/1/fd/2", "sync | tee /proc/1/fd/1", "sh -c 'sync >/proc/1/fd/1'"})
    void remainingUseOfTheContainersLogIsAWarning(String command) throws Exception {
        String yaml = imported("0 3 * * * " + command, DEBIAN);

        assertThat(yaml).contains("not masked");
        assertThat(load(yaml).warnings()).anyMatch(warning -> warning.contains("not masked"));
    }

    @Test
    void importExplainsWhatToChangeForSupercronic() throws Exception {
        assertThat(imported("CRON_TZ=Europe/Warsaw\n*/5 * * * * php bin/console app:sync", DEBIAN)
                        .lines())
                .anySatisfy(line -> assertThat(line).contains("supercronic", "PATH", "directory", "CRON_TZ"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0 4 * * * 2027", "0 4 * * * 2027-2030", "0 4 * * * *", "*/5 * * * * * *"})
    void extraTimeFieldDoesNotBecomeTheCommand(String times) throws Exception {
        assertThat(load(imported(times + " php x.php", DEBIAN)).indexers()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/mon/1 all", "satmon all", "mon2 all", "mon", "sat --report"})
    void programThatResemblesATimeFieldIsImported(String command) throws Exception {
        assertThat(load(imported("0 4 * * * " + command, DEBIAN)).indexers()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        cd /srv && bin/feed --store=de >/dev/null 2>&1 ¦ feed        ¦ /srv     ¦ bin/feed --store=de
        cd $APP/a && nice -n 5 php artisan mail:send & ¦ mail_send   ¦ /opt/a   ¦ nice -n 5 php artisan mail:send
        cd $UNKNOWN && $PHP cron.php # nightly         ¦ cron_job    ¦ /var/www ¦ cd $UNKNOWN && $PHP cron.php
        $APP/send hunter2                              ¦ send        ¦ /var/www ¦ $APP/send hunter2
        $PROGRAM hunter2                               ¦ program     ¦ /var/www ¦ $PROGRAM hunter2
        timeout -s KILL 1h php -c a.ini /shop/cron.php ¦ shop_cron   ¦ /var/www ¦ timeout -s KILL 1h php -c a.ini /shop/cron.php
        drush -y updatedb && systemctl reload nginx    ¦ updatedb    ¦ /var/www ¦ drush -y updatedb && systemctl reload nginx
        cd /srv && dump || alert                       ¦ dump        ¦ /var/www ¦ cd /srv && dump || alert
        flock -n /tmp/a -c 'dump > ${APP}/\\%F 2>&1'   ¦ dump        ¦ /var/www ¦ dump > ${APP}/%F 2>&1
        /usr/bin/Send-Report.sh >>log 2>/dev/null      ¦ send_report ¦ /var/www ¦ /usr/bin/Send-Report.sh >>log 2>/dev/null
        """)
    void crontabLineBecomesAJobWithCronsDefaults(String command, String name, String directory, String line)
            throws Exception {
        String yaml = imported("APP=/opt\nMAILTO=\"\"\nCRON_TZ=Asia/Tokyo\n0 6 * * * " + command, DEBIAN);

        assertThat(yaml)
                .contains(
                        "# 0 6 * * * " + command,
                        "www-data with the home /var/www",
                        "CRON_TZ is ignored",
                        "must stay in cron");
        assertThat(load(yaml).warnings()).isEmpty();
        assertThat(load(yaml).indexers().values())
                .singleElement()
                .returns(name, IndexerSettings::id)
                .returns(directory, IndexerSettings::directory)
                .returns(List.of("/bin/sh", "-c", line), IndexerSettings::command)
                .returns(List.of(), job -> job.policy().retries())
                .returns(Optional.of(Duration.ofHours(12)), job -> job.policy().hungAfter())
                .returns(Duration.ZERO, IndexerSettings::timeout)
                .returns(OnInterrupt.FAIL, job -> job.policy().onInterrupt())
                .returns(DEBIAN.zone().id(), job -> job.schedules().get(0).zone());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        @reboot warm                                 ¦ at boot
        9 * * * * /usr/lib/php/sessionclean          ¦ its own server
        * * * * * sh -c 'php artisan schedule:run'   ¦ is a scheduler
        * * * * * php artisan queue:work             ¦ systemd service
        0 0 31 2 * work                              ¦ never runs
        0 22-2 * * * work                            ¦ runs backwards
        0 0 * * fri-sun work                         ¦ range of weekdays
        @daily tar cf $(date +%F) .                  ¦ the first %
        @daily curl http://h/?a=1&b=2                ¦ quotes around a URL
        @daily root backup                           ¦ --system
        @reboot flock /a warm⏎@daily flock /a work   ¦ shares its lock file
        */5 2 * * * /bin/work                        ¦ */5 2 * * * indexer-coordinator exec -q --slot work -- /bin/work
        PATH=$PATH:/opt⏎@daily work 'a' > \\%F%input ¦ -- /bin/sh -c 'work '"'"'a'"'"' > \\%F'%input
        @daily flock -s /a work                      ¦ This use of flock
        @daily cd /a; flock .lock work               ¦ This use of flock
        @daily flock -n /a true && work              ¦ This use of flock
        */5 2 * * * work &>/dev/null & # detached    ¦ -c 'work >/dev/null 2>&1'
        @daily work {indexer}                        ¦ would replace {indexer}
        60 * * * * work                              ¦ INVALID at tab:1: the minute "60"
        5/10 * * * * work                            ¦ INVALID
        * * * * * * work                             ¦ INVALID
        0 4 L * * work                               ¦ INVALID
        0 4 * * MON#1 work                           ¦ a job's schedule accepts L
        @every 10s work                              ¦ INVALID
        export A=b                                   ¦ INVALID
        """)
    void lineThatCannotBeImportedBecomesACommentWithTheReason(String crontab, String reason) throws Exception {
        String yaml = imported(crontab.replace('⏎', '\n'), DEBIAN);

        assertThat(yaml).contains(reason).contains(crontab.split("⏎"));
        assertThat(load(yaml).indexers().values()).noneMatch(IndexerSettings::hasCommand);
    }

    @Test
    void anotherUsersLineIsPrefixedAndSharesTheGroupOfItsLockFile() throws Exception {
        String crontab =
                "15 4 * * * root flock /run/db.lock dump | gzip\n@daily www-data cd /run && flock -w 60 ./db.lock dump";

        String yaml = String.join(
                "\n", new CrontabImport(Crontab.parse("tab", crontab, /* hasUserColumn= */ true), DEBIAN).yaml());

        assertThat(yaml)
                .contains(
                        "15 4 * * * root indexer-coordinator exec -q --slot dump -- /bin/sh -c 'flock",
                        "HIDES FAILURES");
        assertThat(load(yaml).warnings()).isEmpty();
        assertThat(load(yaml).indexers().values())
                .map(job -> job.id()
                        + job.groups()
                        + job.hasCommand()
                        + job.whenBusy()
                        + job.policy().expectSchedules().size())
                .containsExactly("dump[db_lock]falseSKIP1", "dump_2[db_lock]trueQUEUE0");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            feed >> /srv/feed.log 2>&1     | true
            feed 2>/var/log/feed           | true
            feed >"$LOGFILE"               | true
            feed > catalog.xml             | false
            feed --log=feed.log >/dev/null | false
            feed < feed.log                | false
            """)
    void outputThatGoesToALogFileIsPointedOut(String line, boolean expected) throws Exception {
        List<String> yaml =
                new CrontabImport(Crontab.parse("tab", "@daily " + line, /* hasUserColumn= */ false), DEBIAN).yaml();

        assertThat(yaml.stream().anyMatch(text -> text.contains("LOG FILE"))).isEqualTo(expected);
    }

    @Test
    void cronieHonorsItsZoneVariable() throws Exception {
        CronHost cronie = new CronHost(
                DEBIAN.user(), DEBIAN.homes(), DEBIAN.zone(), /* isCronie= */ true, CronEnvironments.PLAIN);

        assertThat(imported("CRON_TZ=Asia/Tokyo\n@daily work", cronie)).contains("    scheduleZone: Asia/Tokyo");
    }

    @Test
    void invisibleCharactersAreEscapedInCommentsAndValues() throws Exception {
        String yaml = imported("@daily work a\u202eb\n@reboot start c\u202ed", DEBIAN);

        assertThat(yaml).doesNotContainPattern("\\p{Cf}").containsPattern("#.*start c\\\\u202ed");
        assertThat(load(yaml).indexers().values())
                .singleElement()
                .satisfies(job -> assertThat(String.join(" ", job.command())).endsWith("work a\u202eb"));
    }

    @Test
    @Tag("gate")
    void randomCrontabLineGivesAValidFileWithAtMostOneJob() throws Exception {
        String[] parts =
                "cd ,flock ,-c ,/a ,a,&& ,&,;,|,',\",\\,%,${,},$(,),#, ,\t,>/dev/null,: ,if ,\u2028  b: {},\u0001,ü,~,null,<<"
                        .split(",", -1);
        Random random = new Random(1);
        for (int round = 0; round < 300; round++) {
            String text = random.ints(1 + random.nextInt(7), 0, parts.length)
                    .mapToObj(index -> parts[index])
                    .collect(Collectors.joining());

            assertThat(load(imported("# %1$s\nA=%1$s\n@daily %1$s".formatted(text), DEBIAN))
                            .indexers())
                    .as(text)
                    .hasSizeLessThan(2);
        }
    }

    private static String imported(String crontab, CronHost host) throws Exception {
        return String.join(
                "\n", new CrontabImport(Crontab.parse("tab", crontab, /* hasUserColumn= */ false), host).yaml());
    }

    private Configuration load(String yaml) throws Exception {
        Files.writeString(folder.resolve("cron.yaml"), yaml);
        Path main = Files.writeString(folder.resolve("c.yaml"), "include: cron.yaml\ndefaults: { retries: 1m }");
        return new ConfigurationLoader(UnusedRedis.VARIABLES, folder, List.of(), () -> "web1").load(main);
    }
}
