package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests text that YAML, the shell or cron interprets differently than its author intended. */
final class TypingMistakesTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
            [sh, -c, php, bin/feed.php]                      ¦ [sh, -c, 'php bin/feed.php']
            [nice, bash, -euo, pipefail, -c, php, a.php]     ¦ [nice, bash, -euo, pipefail, -c, 'php a.php']
            [sh, -c, bin/feed --stores=1,2]                  ¦ [sh, -c, 'bin/feed --stores=1,2']
            [sh, -c, 'bin/feed "$@"', --full]                ¦ [sh, -c, 'bin/feed "$@"', sh, --full]
            [sh, -c, 'notify --channel #ops']                ¦ [sh, -c, 'notify --channel \\#ops']
            [bin/feed, --stores, 1,2,3]                      ¦ [bin/feed, --stores, '1,2,3']
            [sh, -c, rm, -rf, "/tmp/my cache"]               ¦ [sh, -c, 'rm -rf "/tmp/my cache"']
            [sh, -c php feed.php]                            ¦ [sh, -c, 'php feed.php']
            [cut, -f1,2, x.csv]                              ¦ [cut, '-f1,2', x.csv]
            ⏎- notify⏎- --channel #ops                       ¦ [notify, --channel, '#ops']
            [php bin/feed.php]                               ¦ [php, bin/feed.php]
            [/usr/bin/php bin/feed.php]                      ¦ [/usr/bin/php, bin/feed.php]
            [php, bin/feed.php --full]                       ¦ [php, bin/feed.php, --full]
            ⏎- sh⏎- -c⏎- >⏎  cd /tmp⏎  bin/feed              ¦ [sh, -c, 'cd /tmp && bin/feed']
            ⏎- sh⏎- -c⏎- php a.php⏎  php b.php               ¦ [sh, -c, 'php a.php && php b.php']
            ⏎- sh⏎- -c⏎- 'cd /tmp⏎  bin/feed'                ¦ [sh, -c, 'cd /tmp && bin/feed']
            ⏎- sh⏎- -c⏎- >-⏎  bin/feed \\⏎  --full           ¦ [sh, -c, 'bin/feed --full']
            ⏎- sh⏎- -c⏎- echo "run # 1"                      ¦ [sh, -c, 'echo "run # 1"']
            bin/feed &> feed.log                             ¦ 'bin/feed > feed.log 2>&1'
            [sh, -c, 'sleep 4&>>a && b &>/dev/null']         ¦ [sh, -c, 'sleep 4 >>a 2>&1 && b >/dev/null 2>&1']
            ! grep -q ERROR feed.log                         ¦ '! grep -q ERROR feed.log'
            ! bin/is-stale                                   ¦ '! bin/is-stale'
            [sh, -c, ! bin/is-stale]                         ¦ [sh, -c, '! bin/is-stale']
            php a.php\u00a0--full "1\u00a0kg"                ¦ 'php a.php --full "1\u00a0kg"'
            """)
    void warningSuggestsACorrectedCommandThatLoadsWithoutWarnings(String written, String corrected) {
        assertThat(commandWarnings(written)).singleElement().asString().endsWith(", write command: " + corrected);
        assertThat(commandWarnings(corrected)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[sh, -c, 'x \"$@\"', sh, ARG]",
                "[sh, -c, 'x \"$0\"', ARG]",
                "[bash, job.sh, -c, conf, more]",
                "[php,artisan,report]",
                "bash -c 'bin/feed &> feed.log'",
                "bin/feed &&> done",
                "!!str bin/feed --full",
                "bin/feed #nightly",
                "[su, -s, /bin/sh, -c, 'php feed.php', www-data]",
                "['/opt/my app/run', 'two --words']",
                "[ssh, host, bin/feed --full]",
                "⏎- sh⏎- -c⏎- |⏎  cd /tmp && # a comment⏎  bin/feed",
                "⏎- sh⏎- -c⏎- >⏎  cd /tmp &&⏎  php⏎  bin/feed⏎  --full⏎  | gzip || true",
                "⏎- sh⏎- -c⏎- bin/feed --full # a comment"
            })
    void aCommandThatRunsAsWrittenCausesNoWarning(String written) {
        assertThat(commandWarnings(written)).isEmpty();
    }

    @Test
    void aCorrectedCommandShowsNoSecret() {
        List<String> warnings = load().of("""
                        redis: { password: from-redis }
                        indexers: { a: { command: [sh, -c, mysql, -pfrom-option, from-redis, '${DB}'] } }
                        """, Map.of("DB", "from-variable")).warnings();

        assertThat(warnings).singleElement().asString().contains("${DB}").doesNotContain("from-");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
            a: { group: ALL }                                ¦ write group: all
            a: { group: Catalog }, b: { group: catalog }     ¦ write group: catalog
            a: { group: [x, y.] }, b: { group: y }           ¦ write group: [x, y]
            a: { schedule: '30 8 ? * 2-6' }                  ¦ write schedule: "30 8 * * MON-FRI"
            a: { schedule: '30 8 ? * 2/2' }                  ¦ write schedule: "30 8 * * MON-SAT/2"
            a: { expectSchedule: '0 8 ? * 1,7' }             ¦ write expectSchedule: "0 8 * * SUN,SAT"
            deployment: {}                                   ¦ also mutes the problems of deployments
            mysql: {}                                        ¦ also mutes the problems of the lock store mysql
            """)
    void aMisleadingNameOrScheduleCausesAWarning(String jobs, String advice) {
        assertThat(load().of("indexers: { " + jobs + " }").warnings())
                .singleElement()
                .asString()
                .contains(advice);
    }

    @Test
    void aFixedHourNeedsAZoneOnlyOnAHostThatIsNotInUtc() {
        String nightly = "indexers: { a: { schedule: '0 3 * * *' }, b: { schedule: '@daily' } }\n";
        Map<String, String> berlin = Map.of("TZ", "Europe/Berlin");

        assertThat(load().of(nightly, berlin).warnings())
                .singleElement()
                .asString()
                .contains("write scheduleZone: Europe/Berlin");
        assertThat(load().of(nightly + "defaults: { scheduleZone: UTC }", berlin)
                        .warnings())
                .isEmpty();
        assertThat(load().of(nightly, Map.of("TZ", "Etc/UTC")).warnings()).isEmpty();
        assertThat(load().of("indexers: { a: { schedule: '5 * * * *' } }", berlin)
                        .warnings())
                .isEmpty();
    }

    @Test
    void keywordValuesAreCaseInsensitive() {
        String yaml = "defaults: { hungAfter: %s }\nnotify: { targets: [{ command: [a], severity: %s }] }";

        Configuration typed = load().of(yaml.formatted("Auto", "Critical"));

        Configuration exact = load().of(yaml.formatted("auto", "critical"));
        assertThat(typed.notifications()).isEqualTo(exact.notifications());
        assertThat(typed.hash()).isEqualTo(exact.hash());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
            command: [curl, http://host/x?a=1]  ¦ contains ? needs quotes
            timeout: never                      ¦ write 0s
            schedule: '0 3 LW * *'              ¦ L (the last day of the month)
            schedule: '0 3 ? * 6#3'             ¦ needs the day's name
            """)
    void errorForAMistypedJobSettingNamesItsCause(String setting, String cause) {
        assertThat(load().faultsOf("indexers:\n  a:\n    " + setting))
                .singleElement()
                .asString()
                .contains(cause);
    }

    @Test
    void uppercaseFileExtensionInAnIncludeDirectoryCausesAWarning() throws IOException {
        Files.writeString(Files.createDirectory(folder.resolve("jobs.d")).resolve("b.YAML"), "indexers: { b: {} }");

        assertThat(load().of("include: [jobs.d/*.yaml]").warnings())
                .singleElement()
                .asString()
                .contains("b.YAML", "extension");
    }

    private List<String> commandWarnings(String command) {
        return load().of("indexers:\n  a:\n    command: " + command.replace("⏎", "\n      ") + "\n")
                .warnings();
    }

    private LoadedConfiguration load() {
        return new LoadedConfiguration(folder);
    }
}
