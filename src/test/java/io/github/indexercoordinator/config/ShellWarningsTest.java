package io.github.indexercoordinator.config;

import static io.github.indexercoordinator.config.LoadedConfiguration.job;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the warnings for shell lines that hide a failure or need Bash, and for crontab habits that do not work in a
 * job.
 */
final class ShellWarningsTest {
    private final Path folder;
    private final LoadedConfiguration load;

    ShellWarningsTest(@TempDir Path folder) {
        this.folder = folder;
        load = new LoadedConfiguration(folder);
    }

    /** Runs each line, which contains a failing step. A report must appear if and only if the line exits with 0. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "false | gzip > dump.gz",
                "cd missing\nfalse\necho done",
                "true; false; true",
                "cd missing && ls; echo done",
                "false && ls\nls",
                "ls && false && ls",
                "ls && false | cat && ls",
                "echo start; false",
                "A=1; export A\n# step; two\nfalse;",
                "A=$(false); ls",
                "set -e; false; ls",
                "set -e; false | cat",
                "(false; ls) > log",
                "{ false; ls; } > log",
                "(cd missing && ls); ls",
                "for i in missing .; do ls $i; done",
                "if true; then false; fi",
                "if ls | cat; then false; else ls; fi; echo done",
                "case a in a|b) false;; *) ls;; esac",
                "case a in a) false; ls;; esac",
                "false; code=$?; echo done; exit $code",
                "false; echo $?",
                "false; exit",
                "false; exit 0",
                "false || exit 1; ls",
                "cd . || exit 1; false | cat",
                "echo a | false",
                "false 'a | b' \"c; $(echo \"d; e\")\" \\\n f\\;g",
                "ls &&\n false",
                "false <<END\nit's; a | b\nEND",
                "false & ls",
                "run() { false; }; run",
                "{ false; ls; } && ls",
                "(false; ls) && ls",
                "false; ls && ls",
                "timeout 60 sh -c 'false | cat'",
                "sh -ec 'false; ls'",
                "exec false | cat",
                "(set -e; false; ls); ls",
                "false; code=$?; ls",
                "false; ls -d . -I$?",
                "false; code=$?; ls; exit $code",
                "false; if [ $? != 0 ]; then exit 1; fi",
                "false \"$${A:-it's}\""
            })
    @Tag("gate")
    void shellLineIsReportedExactlyIfItHidesAFailure(String line) throws Exception {
        for (String shell : List.of("", "shell: bash")) {
            // A client is warned about a line that a node refuses.
            Configuration configuration = load.asClient(job(line, shell), Map.of());
            Process run = new ProcessBuilder(
                            requireNonNull(configuration.indexers().get("a")).command())
                    .directory(folder.toFile())
                    .start();

            assertThat(configuration.warnings())
                    .as(shell)
                    .hasSize(run.waitFor() == 0 ? 1 : 0)
                    .allMatch(warning -> warning.contains("can hide a failure"));
        }
        assertThat(load.of(job(line, "shell: sh")).warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "dump || true; upload",
                "dump | gzip || true",
                "set -euo pipefail\ndump | gzip\nupload",
                "[ -f stop ] && exit 0; dump",
                "awk '{a,b}' \"{c,d}\" '$RANDOM' source"
            })
    void deliberateErrorHandlingOrQuotingCausesNoWarning(String line) {
        assertThat(load.of(job(line, "")).warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "source ./vars && export",
                "if [[ -d . ]]; then work; fi",
                "diff <(a) <(b)",
                "cat <<< text",
                "rm log.{1,2}",
                "sleep $((RANDOM % 60)) && work",
                "a=(1 2) && work",
                "work \"$${A//a/b}\"",
                "work $'a'",
                "[ a == b ] && work",
                "work &> log",
                "((1 > 0)) && work",
                "work > $HOSTNAME.sql",
                "work $((1 + RANDOM % 9))",
                "work $'it\\'s'",
                "trap alert ERR; work",
                "echo -ne a",
                "work $(<file)"
            })
    void bashSyntaxCausesAWarningUnlessTheShellIsBash(String line) {
        assertThat(load.of(job(line, "shell: sh")).warnings())
                .singleElement()
                .asString()
                .contains("Bash");
        assertThat(load.of(job(line, "") + "\ndefaults: { shell: bash }").warnings())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        curl -sf http://h/cron.php?task=mail&store=2 ¦ ´´                        ¦ command: 'curl -sf "http://h/cron.php?task=mail&store=2"'
        curl -fd a=1&b=2&c=3 h ¦ ´´                                              ¦ a=1\\&b=2\\&c=3
        www-data php cron.php ¦ ´´                                               ¦ command: 'php cron.php'
        alice cd /srv && work ¦ ´´                                               ¦ user column
        work 'a               ¦ ´´                                               ¦ unclosed quote
        work now              ¦ env: { SHELL: /bin/bash }                        ¦ write shell: bash
        work                  ¦ env: { CRON_TZ: Asia/Tokyo }⏎schedule: '@hourly' ¦ write scheduleZone: Asia/Tokyo
        work                  ¦ env: { MAILTO: ops@example.com }                 ¦ to: ops@example.com
        ./symfony             ¦ env: { HOME: /srv/app }                          ¦ write directory: /srv/app
        work                  ¦ directory: $APP/web⏎env: { APP: /srv/app }       ¦ write directory: /srv/app/web
        work                  ¦ directory: ~/app                                 ¦ write directory: ${HOME}/app
        work                  ¦ envFile: $HOME/.env                              ¦ write envFile: ${HOME}/.env
        work                  ¦ env: { APP: /srv, LOG: $APP/log }                ¦ write LOG: /srv/log
        work                  ¦ env: { DAY: $(date +%F) }                        ¦ export DAY=
        """)
    void crontabHabitCausesAWarningWithACorrection(String line, String keys, String correction) {
        assertThat(load.of(job(line, keys)).warnings())
                .singleElement()
                .asString()
                .contains(correction);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'bin/call -H 'Accept: text/csv' orders'",
                "[ -x bin/export ] && bin/export",
                "bin/call -H 'Accept: text/csv'"
            })
    void yamlErrorInALineRecommendsABlock(String line) {
        assertThat(load.faultsOf("jobs:\n  a:\n    command: " + line))
                .singleElement()
                .asString()
                .contains("command: |");
    }

    @ParameterizedTest
    @ValueSource(strings = {"${HOME} ", "$(", "( ", "a() ", "if ", "a&", "{a,", "read ", "<<a ", "| a ", "\"$(a)\" | "})
    @Tag("slow")
    void hugeShellLineLoads(String part) throws Exception {
        assertThat(load.asClient(job("x " + part.repeat(30_000), ""), Map.of("HOME", "/home"))
                        .indexers())
                .containsOnlyKeys("a");
    }
}
