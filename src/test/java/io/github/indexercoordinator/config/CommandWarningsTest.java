package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the warnings for crontab commands that would misbehave as jobs, and that similar harmless commands cause none.
 */
final class CommandWarningsTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '§', textBlock = """
        [php, artisan, "schedule:run"]                                       => leave its line in the crontab
        [sh, -c, 'cd /srv && php artisan schedule:run >> /dev/null 2>&1']    => leave its line in the crontab
        [bin/magento, "cron:run"]                                            => leave its line in the crontab
        [bin/magento, "cron:run", --group=index]                             => leave its line in the crontab
        [bin/magento, "cron:run", --group=default, --bootstrap=standaloneProcessStarted=1] => leave its line
        [bin/magento, "queue:consumers:start", export, --max-messages=100]   => systemd service
        [nice, bash, -lc, 'php artisan queue:work']                          => systemd service
        [curl, -s, "https://shop.test/cron"]                                 => write curl -fsSL
        [php, artisan, horizon]                                              => systemd service
        [bin/console, "messenger:consume", async]                            => systemd service
        [sh, -c, 'job 2>&1 | grep -v "a | b" >> var/log']                    => successCodes: [0, 1]
        [bash, -o, pipefail, -c, 'job|/bin/egrep x;']                        => successCodes: [0, 1]
        [sh, -c, 'job | LC_ALL=C grep -v noise']                             => successCodes: [0, 1]
        [sh, -c, 'job &']                                                    => set waitForChildren
        [bash, -lc, 'cd /srv && nohup job >/dev/null 2>&1& # detach']        => set waitForChildren
        [sh, -c, "a & wait; b &\\n"]                                          => set waitForChildren
        [sh, -c, '(job &) >/dev/null']                                       => set waitForChildren
        [bash, -c, 'job & disown']                                           => set waitForChildren
        [sh, -c, 'job & echo $! > pid; exit 0']                              => set waitForChildren
        [sh, -c, 'for i in 1 2; do job $i & done']                           => set waitForChildren
        [job, ">>/var/log/$USER.log"]                                        => is passed as
        [/usr/bin/flock, -n, /tmp/a.lock, job]                               => the same group
        [flock, /tmp/a.lock, sh, -c, job]                                    => the same group
        [sh, -c, 'nice flock -n /tmp/a.lock job']                            => the same group
        [job, $HOME/x]                                                       => argument 1 is passed as written
        [job, "--to=$${TARGET}"]                                             => argument 1 is passed as written
        [~/bin/job]                                                          => the program's name is passed
        [rm, -f, /tmp/export/*]                                              => argument 2 is passed as written
        [gzip, "*.log"]                                                      => argument 1 is passed as written
        [tar, czf, "backup-$(date +%F).tgz", data]                           => argument 2 is passed as written
        [job, "`hostname`"]                                                  => argument 1 is passed as written
        [first;, second]                                                     => needs sh -c
        [cd, /srv]                                                           => the name of a program
        [MODE=live, job]                                                     => the name of a program
        ["job --all > log"]                                                  => the name of a program
        """)
    void problematicCommandCausesAWarningWithARemedy(String command, String warning) {
        assertThat(warningsOf("command: " + command))
                .singleElement()
                .asString()
                .contains("c.yaml:1: indexers.a.command: ", warning);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[bin/magento, 'cron:run', --group=index, --bootstrap=standaloneProcessStarted=1]",
                "[n98-magerun2, 'sys:cron:run', sitemap_generate]",
                "[php, artisan, 'queue:work', --stop-when-empty]",
                "[bin/console, 'messenger:consume', --time-limit=50]",
                "[sh, -c, 'job | grep -v noise'], successCodes: [0, 1], shell: sh",
                "[sh, -c, 'job | grep -v noise || true']",
                "[sh, -c, 'job | grep x | mail ops # then | grep'], shell: sh",
                "[sh, -c, 'echo \"a | grep b; flock c\"']",
                "[sh, -c, 'cd /srv && job $(list | grep x) ~/a $HOME *.log']",
                "[grep, -q, ok, state]",
                "[sh, -c, 'curl -s localhost/health | grep -Fq ok']",
                "[sh, -c, 'cd /srv && grep --quiet ok state']",
                "[find, /tmp, -name, '*.tmp', -exec, rm, '{}', ';']",
                "[rsync, -a, --exclude, '*.log', '--exclude=*.tmp', a/, 'host:b/*']",
                "[php, -r, '$_SERVER[1] = 2;']",
                "[awk, '{ print $NF }', log]",
                "[mysql, -e, 'DELETE FROM log;']",
                "[ssh, host, ls, '$HOME/*.log']",
                "['/opt/my app/job']",
                "[sh, -c, '']",
                "[sh, -c, 'job &'], waitForChildren: 2h",
                "[sh, -c, 'job &'], waitForChildren: 0s",
                "[sh, -c, 'a && b']",
                "[sh, -c, 'a && exit 0']",
                "[sh, -c, 'job 2>&1']",
                "[sh, -c, 'job >&2 <&-']",
                "[bash, -c, 'job &>log']",
                "[bash, -c, 'job &>> log']",
                "[bash, -c, 'job &> >(logger)']",
                "[bash, -c, 'job |& logger'], shell: sh",
                "[sh, -c, 'echo \"a &\" ''b &'' c\\& # &']",
                "[sh, -c, 'a & b & wait']",
                "[sh, -c, 'a & wait $!; exit']",
                "[sh, -c, 'for i in 1 2; do job $i & done; wait']",
                "[sh, -c, 'tunnel & job; kill $!'], shell: sh",
            })
    void harmlessCommandCausesNoWarning(String command) {
        assertThat(warningsOf("command: " + command)).isEmpty();
    }

    @Test
    @Tag("gate")
    void longShellLineIsParsed() {
        assertThat(warningsOf("command: [sh, -c, 'echo " + "a\"b\"".repeat(50_000) + " | grep x']"))
                .hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '§', textBlock = """
        php artisan schedule:run                => remove the job, and leave its line
        php artisan queue:work                  => remove the job, and run it as
        'job &'                                 => add wait $! after it
        'job &'                                 => which ignores its exit code
        'job | grep x'                          => remove grep if it only shortens the log
        'job | grep -v private > export'        => { grep … || test $? = 1; }
        job, env: { MAILTO: ops@example.com }   => warnOnOutput: true
        job, schedule: '@hourly', env: { CRON_TZ: Asia/Tokyo } => Debian and Ubuntu ignore
        'job | grep x', successCodes: [0, 1]    => exit code 1 stays hidden
        'job {a,b}'                             => to continue after a failed command, write command: [bash, -c, 'LINE']
        job now, env: { SHELL: /bin/bash }      => to continue after a failed command, write command: [bash, -c, 'LINE']
        job, env: { RANDOM_DELAY: "30" }        => the delay counts toward timeout
        [], directory: /srv                     => put cd DIRECTORY && before the prefix
        """)
    void commandWarningSuggestsASafeRemedy(String command, String remedy) {
        assertThat(warningsOf("command: " + command)).singleElement().asString().contains(remedy);
    }

    @Test
    void adviceToRenameAJobRecommendsPausingItFirst() {
        assertThat(new LoadedConfiguration(folder)
                        .of("jobs: { redis: { command: job } }")
                        .warnings())
                .singleElement()
                .asString()
                .contains("pause the job", "docs/jobs.md");
    }

    private List<String> warningsOf(String keys) {
        return new LoadedConfiguration(folder)
                .of("indexers: { a: { " + keys + " } }")
                .warnings();
    }
}
