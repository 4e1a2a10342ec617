package io.github.indexercoordinator.config;

import static io.github.indexercoordinator.config.LoadedConfiguration.job;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the references to variables in a shell line, by running the lines. */
final class ShellVariablesTest {
    private static final Map<String, String> NODE = Map.of(
            "DB_PASSWORD", "Xk7$qz;9 w",
            "V", "value",
            "EMPTY", "",
            "OPTIONS", "--name 'a b'",
            "AUTH", "-H 'Authorization: a'",
            "DATED", "/backup/$(date +%F)",
            "NESTED", "$HOME/backup",
            "COORDINATOR_NODE", "web1",
            "NOTIFY_SOCKET", "/run/notify");

    private final LoadedConfiguration load;

    ShellVariablesTest(@TempDir Path folder) {
        load = new LoadedConfiguration(folder);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        echo "${DB_PASSWORD}" "${TARGET:-live}"         ¦ Xk7$qz;9 w test
        echo ${DB_PASSWORD} ${TARGET}                   ¦ Xk7$qz;9 w test
        echo "${OPTIONS}"                               ¦ --name 'a b'
        echo ${UNSET:-a b} ${EMPTY:-}${UNSET:-${V}}     ¦ a b value
        echo '$${V}' $${UNSET}$${V%ue}                  ¦ ${V} val
        echo "'${V}'" it\\'s ${V} a#${V}                 ¦ 'value' it's value a#value
        echo "$(echo "${V}")" `echo ${V}`               ¦ value value
        echo $((1 << 2)) &&⏎echo ${V}                   ¦ 4⏎value
        cat <<END⏎it's '${V}'⏎END                       ¦ it's 'value'
        cat <<'END' &&⏎it's⏎END⏎echo ${V}               ¦ it's⏎value
        # it's ${UNSET}⏎echo ${V} # ${A%b}              ¦ value
        V=own; A=${V}; export B=b; echo ${A} ${B}       ¦ own b
        for f in a b; do echo ${f}; done                ¦ a⏎b
        echo "$(echo a | { read -r x; echo ${x}; })"    ¦ a
        echo "$(case a in a) echo "${V}";; esac)"       ¦ value
        echo "$${DATED:?}"                              ¦ /backup/$(date +%F)
        echo "a${INDEXER_TRIGGER_ID:-}"                 ¦ a
        echo ${INDEXER_ID}                              ¦ a
        """)
    void shellExpandsTheReference(String line, String output) throws Exception {
        String yaml = job(line, "env: { TARGET: test }");

        Process run = start(load.indexer("a", yaml, NODE));

        assertThat(new String(run.getInputStream().readAllBytes(), UTF_8)).isEqualTo(output.replace('⏎', '\n') + "\n");
        assertThat(load.of(yaml, NODE).warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        clean ${DIR}/*                                  ¦ DIR is not set
        clean ${UNSET:-${DIR}}/*                        ¦ DIR is not set
        DIR=/tmp clean ${DIR}/*                         ¦ DIR is not set
        clean ${DIR}/* && DIR=/tmp                      ¦ DIR is not set
        echo DIR=/tmp && clean ${DIR}/*                 ¦ DIR is not set
        DIR=${DIR}/a && clean $DIR/*                    ¦ DIR is not set
        export DIR && clean ${DIR}/*                    ¦ DIR is not set
        clean $(pwd)#${DIR}                             ¦ DIR is not set
        clean ${INDEXER_DIR}/*                          ¦ INDEXER_DIR is not set
        clean ${EMPTY}/*                                ¦ write ${EMPTY:-}
        clean ${CLEARED}/*                              ¦ CLEARED is empty
        ${UNSET:-}                                      ¦ UNSET is not set
        clean ${V%/}/*                                  ¦ write $${
        echo '${V}'                                     ¦ would not expand ${V}
        echo '${V:-a}'                                  ¦ would not expand ${V}
        echo \\${V}                                      ¦ would not expand ${V}
        echo "\\${V}"                                    ¦ would not expand ${V}
        echo "$(echo '${V}')"                           ¦ would not expand ${V}
        echo "`echo '${V}'`"                            ¦ would not expand ${V}
        echo "$(case a in a) echo '${V}';; esac)"       ¦ would not expand ${V}
        sh -c 'echo "${V}"'                             ¦ would not expand ${V}
        cat <<'END'⏎${V}⏎END                            ¦ would not expand ${V}
        cat <<-\\END⏎"${V}"⏎END                          ¦ would not expand ${V}
        ls ~${V}                                        ¦ would not expand ${V}
        echo {1..${V}}                                  ¦ would not expand ${V}
        echo ${COORDINATOR_NODE}                        ¦ jobs do not inherit
        echo ${COORDINATOR_OTHER:-a}                    ¦ jobs do not inherit
        echo ${NOTIFY_SOCKET}                           ¦ jobs do not inherit
        feed ${OPTIONS}                                 ¦ shell syntax
        curl -f ${AUTH}                                 ¦ shell syntax
        dump >"${DATED}"                                ¦ write "$${DATED:?}"
        dump >"${NESTED}"                               ¦ a command or a variable
        feed ${LOG:->/dev/null}                         ¦ shell syntax
        """)
    void referenceThatWouldLackItsValueIsAnError(String line, String message) {
        assertThat(load.faultsOf(job(line, "env: { CLEARED: '${EMPTY}' }"), NODE))
                .singleElement()
                .asString()
                .contains("c.yaml:3: jobs.a.command: ", message)
                .doesNotContain("--name");
    }

    @ParameterizedTest
    @ValueSource(strings = {"DIR=$(false)", "false && DIR=/tmp", "(DIR=/tmp)", "DIR=$UNSET", "read DIR </dev/null"})
    void lineStopsIfItsOwnAssignmentGaveNoValue(String assignment) throws Exception {
        Process run = start(load.indexer("a", job(assignment + "; echo ${DIR}/cleaned", "shell: sh")));

        assertThat(run.getInputStream()).isEmpty();
        assertThat(run.waitFor()).isNotZero();
    }

    @Test
    void lineStopsIfItsRunHasNoTriggerId() throws Exception {
        Process run = start(load.indexer("a", job("echo ${INDEXER_TRIGGER_ID}/cleaned", "")));

        assertThat(run.getInputStream()).isEmpty();
        assertThat(run.waitFor()).isNotZero();
    }

    @Test
    void includedDefaultIsCheckedForEachJob() {
        load.write("more.yaml", """
            defaults: { command: 'clean ${DIR}' }
            jobs: { a: { env: { DIR: /tmp } }, b: {}, c: { envFile: .env }, d: {} }
            """);

        assertThat(load.faultsOf("include: more.yaml", Map.of("COORDINATOR_INDEXERS_D_COMMAND", "[\"clean\"]")))
                .singleElement()
                .asString()
                .contains("b.command: environment variable DIR is not set");
    }

    @Test
    void hashDoesNotDependOnTheValues() throws Exception {
        String yaml = job("feed ${V}", "");
        Configuration client = load.asClient(yaml, Map.of());

        assertThat(client.hash()).isEqualTo(load.of(yaml, NODE).hash());
        assertThat(client.settings().isHashComparable()).isTrue();
    }

    @Test
    void secretValuesAndDefaultsStayMasked() {
        Configuration configuration = load.of(
                job("mysql -p\"${DB}\" && feed ${API_TOKEN:-from-default}", ""),
                Map.of("DB", "from-position", "API_TOKEN", "from-name"));
        Redactor redactor = new Redactor(configuration, Map.of());

        assertThat(redactor.redact("from-position from-name from-default")).isEqualTo("*** *** ***");
        assertThat(new ConfigurationYaml(configuration, redactor).render()).doesNotContain("from-");
    }

    @Test
    void listIsStillSubstitutedByTheLoader() {
        assertThat(load.indexer("a", "jobs: { a: { command: [sh, -c, \"echo '${V}'\"] } }", NODE)
                        .command())
                .isEqualTo(List.of("sh", "-c", "echo 'value'"));
    }

    private static Process start(IndexerSettings job) throws Exception {
        ProcessBuilder shell = new ProcessBuilder(job.command());
        shell.environment().putAll(NODE);
        shell.environment().putAll(job.environment());
        shell.environment().put("INDEXER_ID", job.id());
        shell.environment().put("INDEXER_TRIGGER_ID", "");
        return shell.start();
    }
}
