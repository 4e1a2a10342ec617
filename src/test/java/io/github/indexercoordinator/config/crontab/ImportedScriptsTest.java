package io.github.indexercoordinator.config.crontab;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.host.HostZone;
import io.github.indexercoordinator.testing.UnusedRedis;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the import of lines that would lose work as ordinary jobs: schedulers, and scripts that leave processes in the
 * background.
 */
final class ImportedScriptsTest {
    private static final String WAITS = "waitForChildren: 12h";
    private static final String LAUNCHER = "#!/bin/sh⏎work --password=hunter2 &";

    @TempDir
    Path home;

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        cd /srv/app && php spark tasks:run
        php /srv/app/spark cronjob:run >> /dev/null 2>&1
        php /srv/app/yii schedule/run --scheduleFile=@app/schedule.php
        php craft schedules/run
        cd /srv/app && php jobby.php 1>> /dev/null 2>&1
        vendor/bin/jobby
        /usr/bin/php8.2 -d memory_limit=1G /srv/app/scheduler.php
        cd /srv/grav;php bin/grav scheduler
        php bin/console ts:run
        php bin/console edgar:crons:run
        php bin/console oro:cron --env=prod
        php bin/console scheduler:start
        php bin/console cron:start
        bin/cake schedule run
        node ace scheduler:run
        celery -A shop beat
        docker exec app sh -c 'php spark tasks:run'
        ssh app 'php artisan schedule:run'
        php mage/cron.php
        ./wrapper
        """)
    void schedulerIsNotImported(String command) throws Exception {
        write("wrapper", "#!/bin/sh⏎cd /srv/app⏎exec php artisan schedule:run");
        write("mage/app/Mage.php", "<?php");

        assertThat(imported("* * * * * " + command)).contains("NOT IMPORTED", "is a scheduler");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        php artisan tasks:run
        php spark tasks:run --task feed
        php artisan schedule:list
        php bin/export scheduler.php
        php reschedule.php
        cron/run
        cp jobby.php /srv/backup
        grep -c schedule:run app.log
        bin/grav scheduler --jobs
        test -n "$(pgrep -f schedule:run)" || alert
        bin/console oro:cron:imap-sync
        php cron.php
        vendor/bin/typo3 scheduler:run
        python manage.py runcrons
        wp cron event run --due-now
        bin/console scheduled-task:run --no-wait
        """)
    void commandThatOnlyResemblesAFrameworkSchedulerIsImported(String command) throws Exception {
        assertThat(imported("* * * * * " + command)).doesNotContain("NOT IMPORTED", "is a scheduler");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        work&
        nohup work >log 2>&1 &⏎echo $! >pid⏎logger started
        if ! pgrep work; then⏎  $PHP work &⏎fi
        wait⏎work &
        work &⏎echo wait # wait
        ( work & )⏎wait
        (⏎work⏎) &
        { work; } &
        work &⏎(wait)
        work & disown; wait
        a & b & wait $!
        setsid -f work; wait
        screen -dmS name work
        tmux new-session -d work
        sh -c 'work &'; wait
        eval "work &"
        pid=$(work >log & echo $!)
        start() {⏎work &⏎}⏎stop() { wait; }⏎start
        function start { work & }⏎"$@"
        case $1 in a) work & ;; esac
        cat <<EOF⏎it's⏎EOF⏎work &
        "$(dirname "$0")/inner"; wait
        DIR="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"⏎"${DIR}"/inner
        cd `dirname $0`⏎. ./inner
        """)
    void scriptWithBackgroundWorkIsImportedWithWaitForChildren(String script) throws Exception {
        write("bin/inner", LAUNCHER);
        write("bin/start", "#!/bin/sh⏎" + script);

        assertThat(imported("@daily bin/start")).contains(WAITS, "BACKGROUND");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        a && b 2>&1 >&2 <&0 3>&-
        a &> log; b &>> log; c |& d
        work # later &
        curl 'http://h/?a&b' "http://h/?a&b" http://h/?a\\&b
        echo $((a & b)); if (( (a & b) > 0 )); then c; fi
        [[ $a =~ (b&c) ]]
        cat <<-'EOF'⏎work &⏎EOF
        case $1 in a) b ;& c) d ;;& esac
        a & b &⏎wait
        a & wait "$!"
        a & time wait
        a & command wait
        for a in b c; do work & done⏎for p in $pids; do if ! wait $p; then exit 1; fi; done
        ( case $1 in a) b & ;; c) d & ;; esac; wait )
        finish() { wait; }⏎work &⏎finish
        start() { work & }⏎start; wait
        unused() { work & }
        trap wait EXIT⏎work &
        setsid work -f; setsid -fw work
        ssh host sh -c 'work &'
        . bin/inner; wait
        bin/start; bin/start
        """)
    void foregroundScriptKeepsTheDefaultWaitForChildren(String script) throws Exception {
        write("bin/inner", LAUNCHER);
        for (String lineBreak : List.of("\n", "\r\n")) {
            write("bin/start", ("#!/usr/bin/env bash⏎" + script + "⏎").replace("⏎", lineBreak));

            assertThat(imported("@daily bash bin/start")).doesNotContain(WAITS, "NOT IMPORTED");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        $HOME/bin/start >/dev/null 2>&1
        ~/bin/start &
        "${BIN}/start" now | logger
        start
        cd bin && ./start
        cd /; cd $BIN; sh start
        (cd /; true); bin/start
        /bin/bash -eo pipefail -- bin/start
        bash -lc 'cd bin && ./start'
        sh < bin/start
        nice -n 5 timeout -s INT 1h env -u A B=c bin/start
        flock -n lock bin/start
        flock -s lock -c 'bin/start now'
        test -x bin/start && bin/start
        'my bin/10-plain'
        my\\ bin/10-plain
        """)
    void backgroundScriptIsDetectedInManyFormsOfInvocation(String command) throws Exception {
        write("bin/start", LAUNCHER);
        write("my bin/10-plain", "work &");
        Files.createFile(home.resolve("lock"));

        assertThat(imported("BIN=%1$s/bin\nPATH=/usr/bin:/bin:%1$s/bin\n@daily %2$s".formatted(home, command)))
                .contains(WAITS)
                .doesNotContain("hunter2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "./perl",
                "./binary",
                "./huge",
                "sh fifo",
                "sh /dev/zero",
                "sh .",
                "./missing",
                "start",
                "nice cat ./start",
                "sh -n start",
                "docker exec app sh ./start"
            })
    void fileThatIsNotRunAsALocalShellScriptIsNotInspected(String command) throws Exception {
        write("start", LAUNCHER);
        write("perl", "#!/usr/bin/perl⏎$a & $b");
        write("binary", "ELF\0⏎a &");
        write("huge", LAUNCHER + "\n".repeat(1 << 20));
        assertThat(new ProcessBuilder("mkfifo", home + "/fifo").start().waitFor())
                .isZero();

        assertThat(imported("@daily " + command)).doesNotContain(WAITS, "NOT IMPORTED");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        * * * * *                                ¦ true
        */5 9-17 * * 1-5                         ¦ true
        2,7,12,17,22,27,32,37,42,47,52,57 * * * * ¦ true
        */6 * * * *                              ¦ false
        */7 * * * *                              ¦ false
        0,5 3 * * *                              ¦ false
        0-15 * * * *                             ¦ false
        """)
    void frequentScriptWithBackgroundWorkIsNotImported(String times, boolean stays) throws Exception {
        write("start", LAUNCHER);

        assertThat(imported(times + " ./start"))
                .contains(stays ? "NOT IMPORTED" : WAITS)
                .doesNotContain(stays ? WAITS : "NOT IMPORTED", "hunter2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        output=$(php artisan schedule:run) || echo "$output"
        output=$(cd /srv/app && php artisan queue:work)
        echo "$(date) $(php artisan schedule:run)" >> log
        logger `php spark tasks:run`
        """)
    void schedulerOrWorkerInACommandSubstitutionIsNotImported(String command) throws Exception {
        assertThat(imported("*/10 * * * * " + command)).contains("NOT IMPORTED");
    }

    @Test
    void onlyTheJobWithBackgroundWorkGetsALongerWaitForChildren() throws Exception {
        write("start", LAUNCHER);
        String yaml = imported("@daily ./start\n@daily ./feed");
        write("c.yaml", yaml);

        Configuration loaded = new ConfigurationLoader(UnusedRedis.VARIABLES, home, List.of(), () -> "web1")
                .load(home.resolve("c.yaml"));

        assertThat(loaded.indexers().values())
                .extracting(job -> job.policy().waitForChildren())
                .containsExactlyInAnyOrder(Duration.ofHours(12), Duration.ofSeconds(5));
        assertThat(yaml).containsSubsequence("5 s", "waitForChildren", "defaults:");
    }

    private void write(String name, String text) throws Exception {
        Path file = home.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text.replace('⏎', '\n'));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private String imported(String crontab) throws Exception {
        CronHost host = new CronHost(
                "www-data",
                Map.of("www-data", home.toString()),
                new HostZone(ZoneId.of("UTC"), HostZone.Source.LOCALTIME_FILE),
                /* isCronie= */ false,
                CronEnvironments.PLAIN);
        return String.join(
                "\n", new CrontabImport(Crontab.parse("tab", crontab, /* hasUserColumn= */ false), host).yaml());
    }
}
