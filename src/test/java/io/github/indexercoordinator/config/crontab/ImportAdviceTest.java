package io.github.indexercoordinator.config.crontab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.WhenBusy;
import io.github.indexercoordinator.config.host.HostZone;
import io.github.indexercoordinator.testing.UnusedRedis;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the import's comments on lines that could behave differently as jobs, and the job names that it chooses. */
final class ImportAdviceTest {
    private static final CronHost DEBIAN = new CronHost(
            "www-data",
            Map.of("www-data", "/var/www"),
            new HostZone(ZoneId.of("UTC"), HostZone.Source.LOCALTIME_FILE),
            /* isCronie= */ false,
            CronEnvironments.PLAIN);

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        cd /srv && php artisan report                           ¦ ´´
        cd /srv || exit 1; bin/a                                ¦ ´´
        [ -f .env ] && . ./.env; bin/work                       ¦ ´´
        bin/dump | gzip > $(hostname).gz                        ¦ ´´
        bin/dump || bin/alert                                   ¦ ´´
        date >> log; /usr/bin/php8.2 -f /usr/share/app/cron.php ¦ ´´
        /usr/bin/curl -fsS https://shop.test/cron               ¦ ´´
        mysqldump shop | gzip > shop.gz                         ¦ ´´
        /bin/bash -l -c 'cd /app && bundle exec rake mail'      ¦ ´´
        sudo -u shop nice -n 5 /usr/local/bin/wp cron event run ¦ ´´
        /usr/local/bin/backup.sh                                ¦ ´´
        rvm use 3 && bundle exec rake mail                      ¦ ´´
        bin/export-master && bin/upload                         ¦ ´´
        bin/should-run && bin/work                              ¦ CONDITION
        ping -c1 $HOST && bin/work                              ¦ CONDITION SYSTEM TOOL
        /bin/bash /config/do_logrotate.sh                       ¦ SYSTEM TOOL
        cronic ./symfony log:rotate backend prod                ¦ SYSTEM TOOL
        bin/list-old | xargs rm -f                              ¦ SYSTEM TOOL
        [ "$(uname -a | cut -d' ' -f2)" = web1 ] && bin/work    ¦ NOT IMPORTED
        if [ "$NODE_NAME" = web1 ]; then bin/work; fi           ¦ CONDITION
        [ "$(date +\\%u)" = 7 ] && bin/monthly                  ¦ CONDITION
        test -f /srv/maintenance || bin/work                    ¦ CONDITION
        [[ -f a && $B =~ (c|d) ]] && bin/work                   ¦ CONDITION
        (( $(date +\\%V) > 2 )) && bin/work                     ¦ CONDITION
        sh -c '[ -d /mnt/x ] && bin/work'                       ¦ CONDITION
        bin/is-leader && bin/work                               ¦ CONDITION
        bin/role web || exit 0; bin/work                        ¦ CONDITION
        psql -c 'select 1' | grep -q 1 && bin/work              ¦ CONDITION
        pgrep -f worker.php || php worker.php                   ¦ CONDITION SYSTEM TOOL
        docker system prune -f                                  ¦ SYSTEM TOOL
        top -bn1 > top.txt                                      ¦ SYSTEM TOOL
        nice /usr/bin/find /var/log/app -mtime +7 -delete       ¦ SYSTEM TOOL
        bin/import && sudo systemctl restart php8.2-fpm         ¦ SYSTEM TOOL
        echo > /var/log/app.log                                 ¦ SYSTEM TOOL
        /usr/lib/vendor/check.sh                                ¦ SYSTEM TOOL
        sudo systemctl restart php8.2-fpm                       ¦ NOT IMPORTED
        [ "$(hostname -s)" = web1 ] && bin/work                 ¦ NOT IMPORTED
        H=`uname -n`; if [ $H = web1 ]; then bin/work; fi       ¦ NOT IMPORTED
        hostname | grep -q web1 && bin/work                     ¦ NOT IMPORTED
        case $HOSTNAME in web1) bin/work;; esac                 ¦ NOT IMPORTED
        [ "$(hostname)" = web1 ] && (cd /srv; bin/work)         ¦ NOT IMPORTED
        [ "$(hostname)" = web1 ] && sh -c 'cd /srv; bin/work'   ¦ NOT IMPORTED
        [ "$(hostname)" = web1 ] && . /srv/job.sh               ¦ NOT IMPORTED
        [ `uname -sn` = web1 ] && bin/work                      ¦ NOT IMPORTED
        if [ -f a ] && [ $(hostname) = b ]; then bin/work; fi   ¦ NOT IMPORTED
        if [ $(hostname) = a ]; then if [ -f e ]; then . ./e; fi; bin/work; fi ¦ NOT IMPORTED
        php -r 'exit(gethostname() == "a" ? 0 : 1);' && bin/work ¦ NOT IMPORTED
        echo "start $(hostname)" >> log; [ -f x ] && bin/work   ¦ CONDITION
        [ -f /srv/master ] && (cd /srv; bin/work)               ¦ CONDITION
        [ -f e ] && { . ./e; } && bin/work                      ¦ CONDITION
        php artisan cluster:is-leader && php artisan report     ¦ CONDITION
        ismaster.sh && bin/work                                 ¦ CONDITION
        master-check.sh && bin/work                             ¦ CONDITION
        mysqladmin -s ping && bin/work                          ¦ CONDITION
        curl -sf http://localhost/health && bin/work            ¦ CONDITION
        [ -d tmp ] || (mkdir tmp; umask 2); bin/work            ¦ ´´
        if [ -f e ]; then . ./e; fi; bin/work                   ¦ ´´
        php artisan import && php artisan report                ¦ ´´
        php artisan orders:check-status && curl https://ping.test/a ¦ ´´
        php artisan stock:check-levels || bin/alert             ¦ ´´
        bin/check-expiry || exit 1                              ¦ ´´
        curl -fs https://shop.test/health || bin/alert          ¦ ´´
        bin/work && curl https://a.test/ping || curl https://a.test/fail ¦ ´´
        bin/work && curl https://a.test/ping && bin/more        ¦ ´´
        bin/check_lock.sh || bin/import                         ¦ CONDITION
        bin/check_role.sh || exit; bin/import                   ¦ CONDITION
        bin/check_role.sh || { echo no; exit 1; }; bin/import   ¦ CONDITION
        bin/check_role.sh && mysql app -e 'call purge()'        ¦ CONDITION
        bin/check_mount.sh && curl https://shop.test/shopping   ¦ CONDITION
        bin/warm && bin/check-disk && php artisan export        ¦ CONDITION
        bin/check_host.sh $(hostname) && curl https://shop.test/cron ¦ NOT IMPORTED
        bin/check-stock || curl https://chat.test/hook          ¦ ´´
        bin/check-a || bin/notify-ops; bin/report               ¦ ´´
        bin/check_role.sh && (cd /srv; bin/work)                ¦ CONDITION
        bin/check_role.sh && { echo start; bin/work; }          ¦ CONDITION
        bin/check_lock.sh || bin/generate_report                ¦ CONDITION
        bin/check-stock $(hostname) || php artisan ops:alert    ¦ ´´
        bin/check-stock && curl https://status.test/api/push/a  ¦ ´´
        runuser -u shop -- php -c /etc/php.ini /srv/export.php  ¦ ´´
        sudo su - shop -c '[ $(hostname) = web1 ] && bin/work'  ¦ NOT IMPORTED
        date >> log; [ $(hostname) = web1 ] && . /srv/job.sh    ¦ NOT IMPORTED
        """)
    void importFlagsConditionsAndSystemToolsButNotPlainLines(String line, String expected) throws Exception {
        CrontabImport result = imported("@daily " + line);

        assertThat(Stream.of("CONDITION", "SYSTEM TOOL", "NOT IMPORTED")
                        .filter(label -> text(result).contains("# " + label))
                        .collect(Collectors.joining(" ")))
                .isEqualTo(expected);
        assertThat(String.join("\n", result.summary()))
                .contains(
                        "with a condition: " + (expected.contains("CONDITION") ? 1 : 0),
                        "own server: " + (expected.contains("TOOL") ? 1 : 0));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', textBlock = """
        @daily cronic solo -port=2037 bin/index         ¦ LOCAL LOCK: solo
        @daily /usr/bin/setlock /tmp/a bin/{indexer}    ¦ LOCAL LOCK: setlock
        OUT=/srv/cron.log⏎@daily bin/a >> $OUT 2>&1     ¦ LOG FILE
        CRONLOG=/srv/a.log⏎@daily bin/a >> $CRONLOG     ¦ LOG FILE
        """)
    void fileOrLockOfOneServerIsPointedOut(String crontab, String comment) throws Exception {
        assertThat(text(imported(crontab.replace('⏎', '\n')))).contains("# " + comment);
    }

    @Test
    void userColumnFoundInOneLineIsRecognizedInOtherLines() throws Exception {
        String yaml =
                text(imported("@daily deploy touch restart.txt\n@daily deploy cd /srv && bin/a\n@daily deploy --all"));

        assertThat(load(yaml, "").indexers()).containsOnlyKeys("deploy_all");
    }

    @Test
    void dateConditionIsOfferedTheCalendarForms() throws Exception {
        assertThat(text(imported("0 4 1-7 * * [ $(date +\\%u) = 7 ] && bin/monthly")))
                .contains("MON#1", "FRIL");
    }

    @Test
    void conditionCommentSuggestsSettingNodesAndExitingWithZero() throws Exception {
        assertThat(text(imported("@daily [ -d /mnt/x ] && bin/work"))).contains("set nodes", "TEST || exit 0; WORK");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        bin/invoices >/dev/null                  ¦ true  ¦ bin/invoices >/dev/null
        bin/invoices 2>&1 >/dev/null             ¦ true  ¦ bin/invoices 2>&1 >/dev/null
        bin/invoices >> log                      ¦ true  ¦ bin/invoices >> log
        bin/a && bin/b >/dev/null 2>&1           ¦ true  ¦ bin/a && bin/b >/dev/null 2>&1
        bin/a | bin/b >/dev/null 2>&1            ¦ true  ¦ bin/a | bin/b >/dev/null 2>&1
        cd /srv && bin/a x >/dev/null 2>&1       ¦ false ¦ bin/a x
        bin/a >> log 2>&1                        ¦ false ¦ bin/a >> log 2>&1
        (bin/a && bin/b) > /dev/null 2>/dev/null ¦ false ¦ (bin/a && bin/b)
        flock /a -c 'bin/a >log 2>&1'            ¦ false ¦ bin/a >log 2>&1
        bash -c 'bin/a &>log'                    ¦ false ¦ bash -c 'bin/a &>log'
        """)
    void outputThatCronMailedCausesAWarning(String line, boolean warns, String command) throws Exception {
        String yaml = text(imported("MAILTO=ops@example.com\n@daily " + line));

        assertThat(yaml.contains("warnOnOutput: true")).isEqualTo(warns);
        assertThat(yaml.contains("always prints")).isEqualTo(warns);
        assertThat(load(yaml, "").indexers().values())
                .singleElement()
                .satisfies(job -> assertThat(job.command()).endsWith("-c", command));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "MAILTO=\"\"", "MAILTO=ops\nMAILTO="})
    void warnOnOutputIsNotSetWithoutAMailRecipient(String variables) throws Exception {
        assertThat(text(imported(variables + "\n@daily bin/a"))).doesNotContain("warnOnOutput: true");
    }

    @Test
    void exampleMailTargetInTheImportIsValid() throws Exception {
        String yaml = text(imported("MAILTO=ops@example.com, root\n@daily bin/a"));
        String example = yaml.lines()
                .filter(line -> line.startsWith("#   "))
                .map(line -> line.substring(4))
                .collect(Collectors.joining("\n"));

        assertThat(example).contains("to: [\"ops@example.com\", \"root@localhost\"]");
        assertThat(load(yaml, example).notifications().targets()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        ⏎#Ansible: feed⏎A⏎B                                                 ¦ 1
        ⏎# Begin Whenever generated tasks for: x⏎A⏎⏎A⏎# End Whenever generated tasks for: x⏎B ¦ 2
        ⏎# HEADER: This file was autogenerated by puppet.⏎⏎A⏎B              ¦ 2
        ⏎#~ MAGENTO START 69dd⏎A⏎#~ MAGENTO END 69dd⏎B                      ¦ 1
        ⏎# Invoices generated by the shop are sent here⏎A ¦ 0
        ⏎# Begin Whenever generated tasks for: x⏎# End of day totals⏎A ¦ 1
        ⏎# DO NOT EDIT THIS FILE - edit the master and reinstall.⏎A         ¦ 0
        """)
    void importFlagsCrontabLinesThatAToolGenerated(String crontab, int count) throws Exception {
        CrontabImport result =
                imported(crontab.replaceAll("⏎([AB])", "⏎@daily bin/$1").replace('⏎', '\n'));

        assertThat(result.yaml())
                .filteredOn(line -> line.contains("# GENERATED"))
                .hasSize(count);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@daily mongodump -u backup -p correct-horse --db shop",
                "@daily mongodump -p horse shop",
                "@daily mongodump shop:horse",
                "@daily mongodump 'https://shop.test/?code=myHorse'",
                "# FTP account: shop / horse\n@daily mongodump",
                "# Uses admin / Horse2024!\n@daily mongodump",
                "# Passwort ist horse\n@daily mongodump"
            })
    void possiblePasswordIsNotUsedInAJobNameOrDescription(String entry) throws Exception {
        assertThat(load(text(imported(entry + "\n@hourly mongodump -u backup")), "")
                        .indexers()
                        .values())
                .hasSize(2)
                .allSatisfy(
                        job -> assertThat(job.id() + job.policy().description()).doesNotContainIgnoringCase("horse"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--auth %s", "--login=%s", "shop %s.staple"})
    void possiblePasswordIsNotUsedToDistinguishJobNames(String arguments) throws Exception {
        String line = "@daily bin/sync " + arguments + "\n";

        assertThat(load(text(imported(line.formatted("horse") + line.formatted("tiger"))), "")
                        .indexers())
                .containsOnlyKeys("sync", "sync_2");
    }

    @Test
    void argumentsAndCommentsNameAndDescribeJobs() throws Exception {
        String crontab = """
            # m h dom mon dow command
            @daily cd /x || exit 1; bin/a
            # Sends the user feed
            @daily bin/feed --store=de
            #@daily bin/feed --old
            @daily bin/feed --store=fr --password secretword
            @daily curl https://shop.test/cron/mail.php
            # the password is hunter
            @daily curl https://shop.test/cron/stock.php?key=hunter
            #Ansible: Nightly backup
            @daily bin/backup
            @weekly bin/backup
            # pwd: Sup3rS3cr3t
            @daily bin/login admin correcthorse
            @daily bin/login admin batterystaple
            @daily bin/task RemoveOldSessions
            @daily bin/task autoLocation
            @daily bin/export all orders.csv
            @daily bin/export all --author=staff
            """;

        assertThat(load(text(imported(crontab)), "").indexers().values())
                .map(job -> (job.id() + " " + job.policy().description()).strip())
                .containsExactlyInAnyOrder(
                        "a",
                        "feed_de Sends the user feed",
                        "feed_fr",
                        "curl_mail",
                        "curl_stock",
                        "backup_nightly_backup Nightly backup",
                        "backup",
                        "login",
                        "login_2",
                        "task_remove_old_sessions",
                        "task_auto_location",
                        "export_orders",
                        "export_staff");
    }

    @ParameterizedTest
    @CsvSource({
        "4000, V%1$d=x⏎@daily bin/a%1$d",
        "4000, @daily cd /srv/shop/current && bin/a%1$d --store=de >> var/log/a.log"
    })
    @Tag("gate")
    void importTooLargeForANodeToLoadIsRefused(int lines, String line) {
        String crontab = IntStream.range(0, lines)
                .mapToObj(number -> line.formatted(number).replace('⏎', '\n'))
                .collect(Collectors.joining("\n"));

        assertThatThrownBy(() -> imported(crontab)).hasMessageContaining("import each part");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        curl -s https://shop.test/cron.php >/dev/null 2>&1            ¦ true
        cd /srv && sleep 5 && /usr/bin/curl -sL shop.test/cron        ¦ true
        A=1 timeout 60 curl --fail-early https://shop.test/cron       ¦ true
        flock -n /tmp/a -c 'curl https://shop.test/cron'              ¦ true
        bash -c 'curl -sofeed.xml https://shop.test/feed'             ¦ true
        docker exec app curl localhost/cron                           ¦ true
        curl -d -f https://shop.test/cron || bin/alert                ¦ true
        curl https://shop.test/cron && curl -f https://hc.test/a      ¦ true
        curl -f https://m.test/a/start; curl https://shop.test/cron   ¦ true
        curl -s https://shop.test/feed | bin/import -f                ¦ true
        bin/dump && curl -T dump.sql https://backup.test/             ¦ true
        systemd-cat -t cron curl https://shop.test/cron               ¦ true
        runitor -uuid a -- curl https://shop.test/cron                ¦ true
        command -v curl && curl https://shop.test/cron                ¦ true
        curl https://shop.test/import/start && echo done              ¦ true
        curl https://shop.test/import/start | tee -a import.log       ¦ true
        bin/work && curl -s -o /tmp/ping.log https://m.test/a         ¦ false
        curl -sSf https://shop.test/cron                              ¦ false
        curl https://shop.test/cron --fail-with-body                  ¦ false
        curl --no-fail https://shop.test/cron                         ¦ false
        curl -K /etc/app/curlrc                                       ¦ false
        curl -T dump.sql ftp://backup.test/                           ¦ false
        curl -sI https://shop.test/ | head -1 | grep -q 200           ¦ false
        bin/work && curl -s -o /dev/null https://m.test/a             ¦ false
        bin/work || curl -XPOST https://chat.test/hook                ¦ false
        bin/work 2>&1 | curl --data-binary @- https://m.test/a        ¦ false
        curl https://m.test/a/start; bin/work; curl https://m.test/a  ¦ false
        curl -f https://shop.test/cron && curl https://m.test/a       ¦ false
        bin/fetch --with curl https://shop.test/                      ¦ false
        """)
    void curlWithoutTheFailOptionWarnsIfItDoesTheJobsWork(String line, boolean warns) throws Exception {
        String yaml = text(imported("@daily " + line));

        assertThat(yaml.contains("HIDES FAILURES: curl")).isEqualTo(warns);
        assertThat(load(yaml, "").warnings().toString().contains("curl -fsSL")).isEqualTo(warns);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        bin/work || echo "stalled?"                    ¦ true
        bin/work || /bin/echo failed >&2               ¦ true
        cd /srv && bin/work || printf failed >>log     ¦ true
        bin/work && echo done || echo failed           ¦ true
        bin/work || { date; echo failed; } >>log       ¦ true
        bin/work || (echo failed)                      ¦ true
        bin/work || echo failed | logger -t work       ¦ true
        bash -c 'bin/work || echo failed'              ¦ true
        bin/work >out 2>&1 || cat out                  ¦ true
        bin/work || { echo failed; exit 0; }           ¦ true
        bin/work || exit 0                             ¦ false
        bin/work || true                               ¦ false
        bin/work || :                                  ¦ false
        bin/work || bin/alert                          ¦ false
        bin/work || echo failed | mail -s work ops     ¦ false
        bin/work || { echo failed; exit 1; }           ¦ false
        bin/work || (echo failed; false)               ¦ false
        bin/work && echo done                          ¦ false
        bin/work '|| echo'                             ¦ false
        """)
    void importFlagsAFallbackMessageThatHidesAFailure(String line, boolean hides) throws Exception {
        for (String settings : List.of("", "MAILTO=ops@example.com\n")) {
            CrontabImport result = imported(settings + "@daily " + line);

            assertThat(text(result).contains("HIDES FAILURES: the message")).isEqualTo(hides);
            assertThat(result.summary().get(0).contains("hide a failure: 1.")).isEqualTo(hides);
        }
    }

    @Test
    void curlInAPrefixedLineCountsAsAHiddenFailure() throws Exception {
        var lines = Crontab.parse("tab", "@daily root curl https://shop.test/cron", /* hasUserColumn= */ true);

        assertThat(new CrontabImport(lines, DEBIAN).summary().get(0)).contains("prefix: 1.", "hide a failure: 1.");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        bin/console messenger:consume async --time-limit=60           ¦ QUEUE
        bin/console --time-limit=60 messenger:consume async           ¦ QUEUE
        bin/console messenger:consume -t 60                           ¦ QUEUE
        bin/console scheduled-task:run --time-limit 60                ¦ QUEUE
        flock -n /tmp/w php artisan queue:work --max-time=55          ¦ QUEUE
        bash -lc 'cd /srv && php worker.php --time-limit=60'          ¦ QUEUE
        ssh app "php artisan queue:work --max-time=60"                ¦ QUEUE
        php artisan queue:work --stop-when-empty                      ¦ SKIP
        php artisan queue:work --once && curl --max-time 9 m.test     ¦ SKIP
        curl -f https://shop.test/queue --max-time 60                 ¦ SKIP
        /srv/work/report --time-limit=60                              ¦ SKIP
        """)
    void workerWithATimeLimitWaitsForItsPreviousRun(String line, WhenBusy expected) throws Exception {
        Configuration configuration = load(text(imported("* * * * * " + line)), "");

        assertThat(configuration.indexers().values())
                .extracting(IndexerSettings::whenBusy)
                .containsExactly(expected);
        assertThat(configuration.warnings()).isEmpty();
    }

    private static CrontabImport imported(String crontab) throws Exception {
        return new CrontabImport(Crontab.parse("tab", crontab, /* hasUserColumn= */ false), DEBIAN);
    }

    private static String text(CrontabImport result) {
        return String.join("\n", result.yaml());
    }

    private Configuration load(String yaml, String settings) throws Exception {
        Files.writeString(folder.resolve("cron.yaml"), yaml);
        Path main = Files.writeString(folder.resolve("c.yaml"), "include: cron.yaml\n" + settings);
        return new ConfigurationLoader(UnusedRedis.VARIABLES, folder, List.of(), () -> "web1").load(main);
    }
}
