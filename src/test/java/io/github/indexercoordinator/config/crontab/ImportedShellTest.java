package io.github.indexercoordinator.config.crontab;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.host.HostZone;
import io.github.indexercoordinator.testing.UnusedRedis;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the shell of imported jobs, and the comments about failures and locks that their lines hide. */
final class ImportedShellTest {
    private static final CronHost DEBIAN = new CronHost(
            "www-data",
            Map.of("www-data", "/var/www"),
            new HostZone(ZoneId.of("UTC"), HostZone.Source.LOCALTIME_FILE),
            /* isCronie= */ false,
            CronEnvironments.PLAIN);

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        /bin/sh   ¦ bin/dump --all                 ¦ /bin/sh -c                ¦ false
        /bin/sh   ¦ bin/dump | gzip > ${F}.gz      ¦ /bin/bash -eo pipefail -c ¦ false
        /bin/sh   ¦ bin/dump | gzip || exit 1      ¦ /bin/bash -eo pipefail -c ¦ false
        /bin/bash ¦ bin/dump | gzip || exit 1      ¦ /bin/bash -eo pipefail -c ¦ false
        /bin/sh   ¦ if bin/a | gzip; then b; fi    ¦ /bin/sh -c                ¦ true
        /bin/sh   ¦ bin/on; bin/import; bin/off    ¦ /bin/sh -c                ¦ true
        /bin/sh   ¦ echo 'a\\tb' | bin/load | gzip  ¦ /bin/sh -c                ¦ true
        /bin/sh   ¦ bin/load | gzip%input          ¦ /bin/sh -c                ¦ true
        /bin/bash ¦ bin/dump {a,b} | gzip          ¦ /bin/bash -eo pipefail -c ¦ false
        /bin/bash ¦ bin/on; bin/import; bin/off    ¦ /bin/bash -c              ¦ true
        /bin/sh   ¦ bin/a | grep x && bin/b        ¦ /bin/sh -c                ¦ false
        /bin/bash ¦ bin/a | grep x && bin/b        ¦ /bin/bash -c              ¦ false
        /bin/sh   ¦ bin/a | grep -q x && b | tee   ¦ /bin/sh -c                ¦ true
        /bin/bash ¦ bin/a | grep -q x && b | tee   ¦ /bin/bash -c              ¦ true
        /bin/zsh  ¦ bin/dump | gzip                ¦ /bin/zsh -c               ¦ true
        """)
    void importFollowsTheRuleOfTheLoader(String shell, String line, String runner, boolean hides, @TempDir Path folder)
            throws Exception {
        String yaml = imported("SHELL=" + shell + "\n@daily " + line);
        Path file = Files.writeString(folder.resolve("c.yaml"), yaml);
        Configuration loaded =
                new ConfigurationLoader(UnusedRedis.VARIABLES, folder, List.of(), () -> "web1").load(file);

        assertThat(loaded.indexers().values())
                .singleElement()
                .satisfies(job -> assertThat(String.join(" ", job.command())).startsWith(runner));
        assertThat(loaded.warnings()).isEmpty();
        assertThat(yaml.contains("  shell: sh\n")).isEqualTo(hides);
        assertThat(yaml.contains("HIDES FAILURES")).isEqualTo(hides);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        bin/work; [ $? -ne 0 ] && echo failed                         ¦ true
        bin/work; test "$?" != 0 && bin/alert                         ¦ true
        bin/work; [ $? -eq 0 ] || bin/alert                           ¦ true
        bin/work; if [ $? -ne 0 ]; then echo failed; fi               ¦ true
        bin/work; rc=$?; [ ${rc} -gt 0 ] && echo failed               ¦ true
        bin/work; case $? in 0) ;; *) echo failed;; esac              ¦ true
        if ! bin/work; then echo failed; fi                           ¦ true
        bin/work; if [ $? -ne 0 ]; then echo failed; exit 1; fi       ¦ false
        bin/work; rc=$?; [ $rc -ne 0 ] && echo failed; exit $rc       ¦ false
        if ! bin/work; then echo failed; exit 1; fi                   ¦ false
        if ! bin/is-fresh; then bin/work; fi                          ¦ false
        bin/work; [ $? -eq 0 ] && bin/next                            ¦ false
        bin/work; test $? -le 1                                       ¦ false
        """)
    void testOfTheExitCodeIsFlaggedUnlessTheLineFails(String line, boolean hides) throws Exception {
        assertThat(imported("@daily " + line).contains("HIDES FAILURES")).isEqualTo(hides);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', textBlock = """
        (sleep 30; flock -n /run/poll bin/poll)    ¦ true
        sleep 30 && flock -n /run/poll bin/poll    ¦ true
        sleep 30; flock -n /run/other bin/poll     ¦ false
        cd /srv; nice flock -n /run/poll bin/poll  ¦ false
        """)
    void stepBeforeASharedFlockIsPointedOut(String line, boolean expected) throws Exception {
        String yaml = imported("* * * * * flock -n /run/poll bin/poll\n* * * * * " + line);

        assertThat(yaml.contains("The group covers the whole line")).isEqualTo(expected);
    }

    private static String imported(String crontab) throws Exception {
        return String.join(
                "\n", new CrontabImport(Crontab.parse("tab", crontab, /* hasUserColumn= */ false), DEBIAN).yaml());
    }
}
