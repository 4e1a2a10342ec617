package io.github.indexercoordinator.node.socket;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs generated commands directly, through both paths of {@code exec} (the local socket and a JVM) and as jobs, in
 * cron's minimal environment. In all four cases, a command must see the same arguments, variables and directory, and
 * give the same output and exit code. Set {@code differential.seed} and {@code differential.commands} for other or more
 * commands.
 */
@Tag("slow")
@Timeout(600)
final class ExecDifferentialIT extends LocalSocketSite {
    private static final long SEED = Long.getLong("differential.seed", 1);
    private static final int COMMANDS = Integer.getInteger("differential.commands", 2);
    private static final List<String> FRAGMENTS = List.of(
            "", " ", "\t", "\n", "\r", "'", "\"", "\\", "*", "?", "$HOME", "`id`", ";", "#", "%s", "~", "a=b", "--",
            "-q", "-c", "--help", "--wait", "@probe", "@@x", "Größe", "€", "日本語", "😀", "\uFFFD");
    private static final List<Integer> EXIT_CODES = List.of(0, 1, 7, 75, 126, 127, 137, 255);
    private static final String PROBE = """
            #!/bin/sh
            printf '%s\\0' "$@" "$VALUE" "$(pwd -P)" | od -An -v -tx1
            echo "größer ${LC_ALL-unset} ${LANG-unset} ${PERL_BADLANG-unset} $PATH $jar $java $options" >&2
            exit "$1"
            """;

    private record Generated(String job, List<String> words, String value) {}

    private record Observed(int exitCode, String output) {}

    @BeforeEach
    void createProbe() throws Exception {
        Files.writeString(folder.resolve("probe"), PROBE);
        assertThat(run("mkdir 'my bücher' 'my tmp'; install probe 'my bücher'")).isEqualTo(new Observed(0, ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "LC_ALL=POSIX", "LANG=xx_XX.UTF-8"})
    void everyPathRunsTheCommandAsWritten(String locale) throws Exception {
        Random random = new Random(SEED + locale.hashCode());
        List<Generated> commands = IntStream.range(0, COMMANDS)
                .mapToObj(number -> generate("job" + number, random))
                .toList();
        configure(commands);
        String setup = "export jar=1 java=2 options=3 " + locale + "; cd 'my bücher'; ";
        Process node = startScript(setup + "exec ../indexer-coordinator run >../log 2>&1");
        eventually("the node listens", () -> Files.exists(socket("web1")) || !node.isAlive());
        assertThat(node.isAlive()).as(Files.readString(folder.resolve("log"))).isTrue();
        for (Generated command : commands) {
            String words =
                    command.words().stream().map(ExecDifferentialIT::quote).collect(Collectors.joining(" "));
            Observed direct = compareExec(setup + "VALUE=" + quote(command.value()), words);
            assertThat(runJob(command.job(), setup)).as("job %s", words).isEqualTo(direct);
        }
        // YAML cannot express bytes that are not UTF-8, so only exec gets them.
        String latin1 = "$'K\\366ln\\303'";
        Observed direct = compareExec(setup + "VALUE=" + latin1, "./probe 3 '' \\' ä " + latin1);
        assertThat(direct.output()).contains(" f6");
    }

    @Test
    void wrongLocaleOrBrokenGrepIsRefusedWithARemedy() throws Exception {
        configure(List.of(new Generated("job0", List.of("echo", "Köln"), "")));
        for (String arguments : List.of("run", "exec job0 -- echo Köln")) {
            Observed refused = run("exec \"$JAVA_HOME/bin/java\" -jar indexer-coordinator.jar " + arguments);
            assertThat(refused.output()).contains("launcher", "LC_ALL");
            assertThat(refused.exitCode()).isEqualTo(78);
        }
        Observed refused =
                run("mkdir bin; ln -s /bin/false bin/grep; PATH=$PWD/bin:$PATH exec ./indexer-coordinator run");
        assertThat(refused.output()).contains("install GNU grep");
        assertThat(refused.exitCode()).isEqualTo(78);
    }

    @Test
    void execCreatesItsFifosInTmpdir() throws Exception {
        configure(List.of(new Generated("job0", List.of("true"), "")));
        Observed guard =
                run("TMPDIR=\"$PWD/my tmp\" ./indexer-coordinator exec --all -- sh -c 'cat /proc/$PPID/cmdline'");
        assertThat(guard.output()).contains("/my tmp/indexer-guard");
    }

    @Test
    void launcherLeavesNoChildProcessInsideARun() throws Exception {
        configure(List.of(new Generated("job0", List.of("true"), "")));
        // Delete the class archive beside the jar, because otherwise the launcher would not need to build one.
        Files.deleteIfExists(folder.resolve("indexer-coordinator.jsa"));
        Observed nested =
                run("./indexer-coordinator exec job0 -- env XDG_CACHE_HOME=\"$PWD/my tmp\" ./indexer-coordinator -V");
        assertThat(nested.output()).startsWith("indexer-coordinator ").hasLineCount(1);
        assertThat(folder.resolve("my tmp")).isEmptyDirectory();
    }

    @Test
    void interpreterSettingsMeantForTheCommandDoNotBreakExec() throws Exception {
        configure(List.of(new Generated("job0", List.of("true"), "")));
        Observed observed = run("PERL5OPT=-MNot::Installed JAVA_TOOL_OPTIONS=-Dfile.encoding=ISO-8859-1"
                + " ./indexer-coordinator exec job0 -- sh -c 'echo Köln $PERL5OPT'");
        assertThat(observed.output()).endsWith("Köln -MNot::Installed\n");
        assertThat(observed.exitCode()).isZero();
    }

    private static Generated generate(String job, Random random) {
        List<String> arguments = new ArrayList<>(FRAGMENTS);
        Stream.generate(() -> word(random)).limit(20).forEach(arguments::add);
        Collections.shuffle(arguments, random);
        arguments.addAll(
                0,
                List.of(
                        "./probe",
                        EXIT_CODES.get(random.nextInt(EXIT_CODES.size())).toString()));
        // The configuration refuses $NAME in a variable.
        return new Generated(job, arguments, word(random).replace("$", "") + "ü");
    }

    private static String word(Random random) {
        return random.ints(1 + random.nextInt(4), 0, FRAGMENTS.size())
                .mapToObj(FRAGMENTS::get)
                .collect(Collectors.joining());
    }

    private void configure(List<Generated> commands) throws IOException {
        JsonObject jobs = new JsonObject();
        commands.forEach(command -> jobs.put(
                command.job(),
                JsonObject.of("command", command.words(), "env", JsonObject.of("VALUE", command.value()))));
        Files.writeString(
                folder.resolve("web1.yaml"), """
                redis: { waitAfterStart: false, uris: [%s] }
                http: { port: 0 }
                door: { socket: %s }
                defaults: { directory: %s/my bücher }
                indexers: %s
                """.formatted(redis.uri(), socket("web1"), folder, jobs.encode()));
        var unused = install();
    }

    /** Checks that both paths of {@code exec} give the same result as a direct call, and returns that result. */
    private Observed compareExec(String setup, String words) throws Exception {
        Observed direct = run(setup + " " + words);
        assertThat(direct.output()).contains("größer");
        assertThat(run(setup + " JAVA_HOME=/none ../indexer-coordinator exec job0 -- " + words))
                .as("through the socket: %s", words)
                .isEqualTo(direct);
        assertThat(run(setup + " ../indexer-coordinator exec --wait job0 -- " + words))
                .as("through a JVM: %s", words)
                .isEqualTo(direct);
        return direct;
    }

    private Observed runJob(String job, String setup) throws Exception {
        redis.command("DEL", "indexer:history");
        assertThat(run(setup + "../indexer-coordinator trigger -q " + job)).isEqualTo(new Observed(0, ""));
        Matcher exitCode = Pattern.compile("\"exitCode\":(\\d+)").matcher("");
        eventually(
                "the job has run",
                () -> exitCode.reset(redis.command("XRANGE", "indexer:history", "-", "+"))
                        .find());
        return new Observed(
                Integer.parseInt(exitCode.group(1)),
                run(setup + "../indexer-coordinator logs " + job + " 2>/dev/null")
                        .output());
    }

    private Observed run(String script) throws Exception {
        Process process = startScript(script);
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Observed(process.waitFor(), output);
    }

    /** The script goes through a file, so the locale of the test's own JVM does not matter. */
    private Process startScript(String script) throws IOException {
        Path file = Files.writeString(Files.createTempFile(folder, "script", ""), script);
        ProcessBuilder builder = new ProcessBuilder("bash", file.toString())
                .directory(folder.toFile())
                .redirectErrorStream(true);
        builder.environment().clear();
        builder.environment()
                .putAll(Map.of(
                        "PATH",
                        "/usr/bin:/bin",
                        "JAVA_HOME",
                        System.getProperty("java.home"),
                        "XDG_STATE_HOME",
                        folder.resolve("state").toString(),
                        "XDG_CACHE_HOME",
                        "/dev/null"));
        Process process = builder.start();
        programs.add(process);
        return process;
    }

    private static String quote(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }
}
