package io.github.indexercoordinator.config;

import static io.github.indexercoordinator.config.LoadedConfiguration.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.command.Shell;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which shell runs a line whose job has no {@code shell} setting. */
final class DefaultShellTest {
    private final Path folder;
    private final LoadedConfiguration load;

    DefaultShellTest(@TempDir Path folder) {
        this.folder = folder;
        load = new LoadedConfiguration(folder);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "false | cat > dump",
                "false 2>&1 | cat | cat;",
                "cd . && false | cat && touch uploaded",
                "# Nightly⏎false |⏎  cat \\⏎  > dump &&⏎  touch uploaded # done⏎",
                "(cd . && false) | cat",
                "{ false; } | { grep x || test $? = 1; } | cat",
                "A=~/x false \"$(date +%F)\" 'a; b' '$0' {} | sed 's/\\t/ /' > {indexer}.txt",
                "echo -n start && printf '%s\\n' a && false | cat",
                ". /dev/null && false | cat",
                "false <<END | cat⏎a; b⏎END",
                "false | cat || exit 1",
                "false | sed 's/a/q/' || exit 1",
                "false | grep -v -ehello --line-buffered || exit 1",
                "false | awk '{ print NF }' || exit 1",
                "false | dd of=dump || exit 1",
                "false | sh -c 'cat > dump' || exit 1",
                "false | cat && touch uploaded || false",
                "false || false | cat",
                "false | cat || true && false | cat",
                ". /dev/null || exit 2 && false | cat",
                "echo a > list && grep -q a list && false | cat && touch uploaded",
                "(echo a && false) | grep -v b && touch uploaded",
                "false | { grep x || test $? = 1; } | cat && touch uploaded",
                "false | (grep x || true) | cat && touch uploaded",
                "false \"$(ls | head -1)\" | cat && touch uploaded",
                "(grep -q root /etc/passwd && false) | cat && touch uploaded",
                "false \"$(ls | head -1)\" | cat || exit 1",
                "cd . && false | head -1",
                "false | head -1"
            })
    void failureInAPipelineFailsTheRun(String line) throws Exception {
        String yaml = job(line, "");

        Process run = start(yaml);

        assertThat(run.waitFor()).isEqualTo(1);
        assertThat(folder.resolve("uploaded")).doesNotExist();
        assertThat(load.of(yaml).warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cd /srv && dump",
                "echo 'a\\nb' | load",
                "dump || alert",
                "dump | gzip || true",
                "cd /srv && dump | gzip ||⏎ :",
                "(dump | gzip) || true",
                "sh -c 'on; off' || alert",
                "if ready; set; then dump; fi",
                "if list | grep -q ok; then dump; fi",
                "ps ax | grep -v grep | grep -q worker || start",
                "list | grep -v --silent x || create",
                "ps ax | grep -v grep | grep -c worker || (cd /srv && start)",
                "diff a b | grep '^>' && alert || true",
                "systemctl status x | grep dead && restart",
                "cd /srv && status | head -1 | /bin/grep -q dead && restart",
                "(diff a b | grep x) && alert",
                "status | grep dead > /dev/null 2>&1 && restart",
                "status | grep dead 2>>errors.log && restart",
                "{ diff a b | grep x; } && alert",
                "status | head -1 | grep running || start",
                "status | grep -m1 Yes || alert",
                "if ! pgrep -a php | grep worker; then start; fi",
                "bin/magento cron:run 2>&1 | grep -v \"Ran jobs by schedule\" >> log",
                "dump | grep -q ok",
                "dump | grep WARNING",
                "on; code=$?; off; exit $code",
                "work; [ $? -ne 0 ] && echo failed"
            })
    void otherLineWithoutAHiddenFailureRunsUnderSh(String line) {
        assertThat(load.indexer("a", job(line, "")).command()).isEqualTo(Shell.SH.command(line.replace('⏎', '\n')));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "echo new | diff /dev/null - | grep '^>' && touch alerted",
                "seq 1000000 | cat | grep -q 1 && touch alerted"
            })
    void matchStartsItsActionAsUnderCron(String line) throws Exception {
        String yaml = job(line, "");

        Process run = start(yaml);

        assertThat(run.waitFor()).isZero();
        assertThat(folder.resolve("alerted")).exists();
        assertThat(load.of(yaml).warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"false | cat || touch alerted", "false | cat && exit || true && touch alerted"})
    void failureInAPipelineReachesItsHandler(String line) throws Exception {
        String yaml = job(line, "");

        new ProcessBuilder(load.indexer("a", yaml).command())
                .directory(folder.toFile())
                .start()
                .waitFor();

        assertThat(folder.resolve("alerted")).exists();
        assertThat(load.of(yaml).warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "if dump | gzip; then upload; fi",
                "if ! dump | gzip; then alert; fi",
                "if done_today; then :; elif dump | gzip; then upload; fi",
                "until dump | gzip; do sleep 1; done",
                "(dump | gzip) || alert",
                "ps ax | grep -q worker || start | logger",
                "diff a b | grep x && alert | logger || exit 1",
                "list | head -1 || create",
                "export-orders | grep EU > list.csv && upload list.csv",
                "export-orders | grep EU 1>>list.csv || alert",
                "export-orders | grep EU > /dev/shm/list && upload",
                "(list | head -1 || create)",
                "(list | (head -1 || true) || create)",
                "cd /srv && { list | { head -1 || exit 3; } || create; }",
                "list | env LC_ALL=C head -1 || create",
                "list | timeout 5 grep -q x || create",
                "list | timeout 5 zgrep -q x || create",
                "list | rg -q x || create",
                "list | command head -1 || create",
                "list | timeout 5 sh -c 'head -1' || create",
                "list | ssh web2 'grep -q x' || create",
                "list | /usr/bin/ssh web2 head -1 || create",
                "list | /usr/bin/docker exec -i app grep -q x || create",
                "list | grep -v -m1 x || create",
                "list | grep -v --max=1 x || create",
                "list | grep -lv x || create",
                "list | grep -vL x || create",
                "list | grep -v --files-with-matches x || create",
                "list | sed '1q # first line' || create",
                "list | sed 1q || create",
                "list | sed -n '/x/{p;q;}' || create",
                "list | awk '/x/ { exit }' || create",
                "list | read -r first || create",
                "list | dd bs=1k count=1 of=start || create",
                "list | LC_ALL=C head -1 || create",
                "(list | LC_ALL=C head -1 || create)",
                "f=$(list | head -1) || create | logger",
                "(f=$(list | head -1) || create) && dump | gzip",
                "{ f=$(list | head -1) && load; } | logger",
                "list | head -1 | (load || alert) && clean",
                "list | head -1 | { grep x || test $? = 1; } && create",
                "status | (grep dead && restart) | logger",
                "cd /srv && { list | head -1 || create; }",
                "( (diff a b | grep x) > changes || alert )",
                "(export-orders | grep EU) > list.csv && upload",
                "{ export-orders | grep EU; } > list.csv && upload",
                "status | grep -q dead && restart | logger",
                "dump | gzip && diff a b | grep x && alert",
                "(status | grep -q dead) && restart | logger",
                "status | { grep dead; } && restart",
                "list | /usr/bin/head -1 && create",
                "list | head -1 | load && clean",
                "report | grep WARNING | send && clean",
                "state=$(status | grep dead) && restart | logger",
                "dump | gzip || { alert; exit 1; }",
                "dump | gzip || exit 1; upload"
            })
    void handledPipeInAConditionOrGroupMustChooseItsShell(String line) {
        assertThat(load.faultsOf(job(line, "")))
                .singleElement()
                .asString()
                .contains("can hide a failure", "shell: bash", "shell: sh");
        assertThat(load.of(job(line, "shell: bash")).warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "on; import; off",
                "dump | gzip⏎upload",
                "cd /srv && dump; echo done",
                "dump & upload",
                "(on; import; off) | tee log",
                "list | while read f; do load $f; done",
                "if ready; then dump | gzip; fi",
                "sh -c 'dump | gzip' | tee log",
                "sh -c 'dump | gzip' || alert",
                "! dump | gzip | upload",
                ". ./steps | tee log && dump | gzip && . ./more",
                "eval \"$STEPS\" | tee log",
                "echo 'a\\tb' | load | gzip",
                "echo -e a | load | gzip",
                "echo -E a | load | gzip",
                "load \"$(echo 'a\\tb')\" | gzip",
                "printf '\\x41' | load | gzip",
                "dump {a,b} | gzip",
                "dump | gzip > $RANDOM.gz",
                "dump | gzip > $OSTYPE.gz",
                "dump &>log | gzip",
                "dump $\"a\" | gzip",
                "dump | dd of=~/dump",
                "cat [^a]* | gzip",
                "time -v dump | gzip",
                "yes | install | tee log"
            })
    void anyOtherLineMustChooseItsShell(String line) {
        assertThat(load.faultsOf(job(line, "")))
                .singleElement()
                .asString()
                .contains("jobs.a.command: ", "can hide a failure", "shell: bash", "shell: sh");
        for (Shell shell : Shell.values()) {
            List<String> expected = shell.command(line.replace('⏎', '\n'));
            assertThat(load.indexer("a", job(line, "shell: " + shell)).command())
                    .isEqualTo(expected);
            assertThat(load.indexer("a", job(line, ""), Map.of("COORDINATOR_DEFAULTS_SHELL", shell.name()))
                            .command())
                    .isEqualTo(expected);
        }
    }

    @Test
    void inheritedLineIsJudgedForEachJob() {
        String yaml = """
            defaults: { command: 'dump {indexer} | gzip' }
            jobs: { a: {}, b: { shell: sh } }
            """;

        assertThat(load.indexer("a", yaml).command()).isEqualTo(Shell.BASH.command("dump a | gzip"));
        assertThat(load.indexer("b", yaml).command()).isEqualTo(Shell.SH.command("dump b | gzip"));
    }

    @Test
    void chosenShellCountsAsASetting() {
        Configuration chosen = load.of(job("dump | gzip", ""));

        assertThat(chosen.hash())
                .isEqualTo(load.of(job("dump | gzip", "shell: bash")).hash())
                .isNotEqualTo(load.of(job("dump | gzip", "shell: sh")).hash());
        assertThat(new ConfigurationYaml(chosen, new Redactor()).render())
                .contains("shell: bash")
                .doesNotContain("shell: sh");
    }

    @Test
    void listKeepsItsShellAndGetsAWarning() {
        String yaml = "jobs: { a: { command: [sh, -c, 'dump | gzip'] } }";

        assertThat(load.indexer("a", yaml).command()).containsExactly("sh", "-c", "dump | gzip");
        assertThat(load.of(yaml).warnings()).singleElement().asString().contains("can hide a failure");
    }

    @Test
    void refusedLineStopsNoClient() throws Exception {
        assertThat(load.asClient(job("on; import ${UNSET}; off", ""), Map.of()).warnings())
                .hasSize(2);
    }

    private Process start(String yaml) throws Exception {
        return new ProcessBuilder(load.indexer("a", yaml).command())
                .directory(folder.toFile())
                .start();
    }
}
