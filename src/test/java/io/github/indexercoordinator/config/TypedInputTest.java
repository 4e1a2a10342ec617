package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.testing.UnusedRedis;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that unambiguous input is accepted, and that other input is reported with its actual cause. */
class TypedInputTest {
    @TempDir
    Path folder;

    private LoadedConfiguration load() {
        return new LoadedConfiguration(folder);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            lock: { ttl: "50s" }                              | lock: { ttl: 50s }
            lock: { ttl: 1 min 30S }                          | lock: { ttl: 90s }
            defaults: { timeout: 1.5h, catchUp: 0 }           | defaults: { timeout: 90m }
            {"http": {"port": "81"}}                          | http: { port: 81 }
            redis: { required: True, waitAfterStart: yes }    | redis: { required: true, waitAfterStart: true }
            Log: { LEVEL: WARN }                              | log: { level: warn }
            node:\tweb1\t# comment                            | node: web1
            defaults: { scheduleZone: europe/berlin }         | defaults: { scheduleZone: Europe/Berlin }
            redis: { uris: "REDIS://:a,b+/@@shop_1" }         | redis: { uris: ["redis://:a%2Cb%2B%2F%40@shop_1"] }
            defaults: { retries: 30s, command: ./x }          | defaults: { retries: [30s], command: [./x] }
            defaults: { nodes: "a, b*" }                      | defaults: { nodes: [a, b*] }
            { x-a: &a { port: 1, host: h }, http: { <<: *a, port: 2 } } | http: { port: 2, host: h }
            http: { <<: [{ port: 1 }, { port: 2, host: h }] } | http: { port: 1, host: h }
            defaults: { env: &e { <<: [*e, { A: b }] } }      | defaults: { env: { A: b } }
            """)
    void equivalentSpellingsGiveTheSameConfiguration(String typed, String plain) {
        assertThat(load().of(typed)).isEqualTo(load().of(plain)).isNotEqualTo(load().of(""));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            schedule: */5 * * * *               | needs quotes
            schedule: * * * * *                 | needs quotes
            schedule: @daily                    | needs quotes
            schedule: "@reboot"                 | keep that line in the crontab
            schedule: 0-10/ * * * *             | the minute "0-10/"
            schedule: 0 22-2 * * *              | write 22-23,0-2
            schedule: 0 3 * * * root backup.sh  | user and command
            timezone: UTC                       | did you mean indexers.a.scheduleZone?
            node: web1                          | did you mean indexers.a.nodes?
            retries: 0                          | not a count
            after: b                            | unknown job "b"
            after: a                            | forms a cycle (a after a)
            ping: monitor/hunter2               | https://
            command: [sh, -c, 'echo ${f}']      | write $${f}
            command: [echo, ${HOME}]            | needs quotes
            command: [date, "+\\%F"]            | use single quotes
            """)
    void invalidJobSettingIsReportedWithItsLineAndCause(String line, String cause) {
        assertThat(load().faultsOf("indexers:\n  a:\n    " + line))
                .singleElement()
                .asString()
                .startsWith("c.yaml:3: ")
                .contains(cause)
                .doesNotContain("hunter2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            schedule: "*/10 0-5 * * *", scheduleZone: Europe/Berlin | daylight saving
            command: [sh, -c, 'echo ${M:-dry}'], env: { M: live }   | write $${M}
            command: [sh, -c, 'echo ${INDEXER_FENCE:-0}']           | write $${INDEXER_FENCE}
            command: [sh, -c, 'd=real; echo ${d:-x}']               | write $${d}
            command: [sh, -c, 'for f in *; do echo ${f:-x}; done']  | write $${f}
            command: [sh, -c, 'date "+\\%F"']                       | crontab's escape
            command: [echo, hi, ">>", a.log]                        | sh -c
            command: [job, 2>&1]                                    | sh -c
            command: [job, --stores=1,2]                            | at each comma
            """)
    void likelyMistakeCausesAWarning(String keys, String warning) {
        assertThat(load().of("indexers:\n  a: { " + keys + " }").warnings())
                .singleElement()
                .asString()
                .contains("c.yaml:2: ", warning);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "schedule: '0 3 13 * 5'",
                "schedule: '*/10 2 * * *'",
                "schedule: '*/10 8-17 * * *', scheduleZone: Europe/Berlin",
                "command: [sh, -c, 'd=1; echo $${d} ${SHOP:-x} > log']"
            })
    void ordinaryJobCausesNoWarning(String keys) {
        assertThat(load().of("indexers: { a: { " + keys + " } }").warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void secretFileMayHaveAByteOrderMarkAndWindowsLineEndings(String charset) throws Exception {
        Files.write(folder.resolve("secret"), "\uFEFFpä ss\r\n\r\n".getBytes(charset));
        assertThat(load().of("redis: { passwordFile: secret }")
                        .redis()
                        .password()
                        .value())
                .isEqualTo("pä ss");
    }

    @Test
    void clientNeedsOnlyTheVariablesThatItUses() throws Exception {
        ConfigurationLoader loader = new ConfigurationLoader(UnusedRedis.VARIABLES, folder, List.of(), () -> "web1");
        Path jobs = load().write("jobs.yaml", "indexers: { a: { env: { K: '${KEY}' }, ping: '${PING}' } }");
        Path command = load().write("command.yaml", "indexers: { a.b: { command: [job, '${KEY}'] } }");
        Path store = load().write("store.yaml", "namespace: ${SHOP}");

        assertThat(loader.load(jobs, Purpose.CLIENT).settings().isHashComparable())
                .isTrue();
        assertThat(loader.load(command, Purpose.CLIENT).settings().isHashComparable())
                .isFalse();
        assertThatThrownBy(() -> loader.load(jobs)).hasMessageContaining("KEY is not set");
        assertThatThrownBy(() -> loader.load(store, Purpose.TRIGGER)).hasMessageContaining("SHOP is not set");
    }

    @Test
    void pastedNoBreakSpaceOrMarkdownFenceIsNamedInTheError() {
        assertThat(load().faultsOf("node:\u00A0a\nhttp:\n  port: 1"))
                .singleElement()
                .asString()
                .contains(":1:", "U+00A0");
        assertThat(load().faultsOf("```yaml\nnode: a\n```"))
                .singleElement()
                .asString()
                .contains("Markdown");
    }
}
