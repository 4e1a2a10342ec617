package io.github.indexercoordinator.node.socket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.lock.SlotTry;
import io.github.indexercoordinator.testing.Signal;
import io.github.indexercoordinator.trigger.TriggerSlot;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the launcher's socket client against a scripted node. Unless a test installs a fake {@code java}, a fallback to
 * the JVM exits with 78.
 */
@Timeout(60)
final class SocketClientIT {
    private static final Path LAUNCHER = Path.of("scripts", "indexer-coordinator");
    /** Marks a reply that arrives as late as that of an overloaded node. */
    private static final String SLOW = "(slow) ";

    private static final String NO_STORE = "silent no lock store responds";

    @TempDir
    private Path directory;

    /** The uid that the socket file is assigned to. With 0, the user who runs the test remains its owner. */
    private int socketOwner;

    private record Call(String request, int exitCode, String output) {}

    @BeforeEach
    void install() throws Exception {
        assumeTrue(new ProcessBuilder("sh", "-c", "command -v perl").start().waitFor() == 0, "needs perl");
        Files.createDirectories(installed("conf"));
        Files.createFile(installed("indexer-coordinator.jar"));
        Files.copy(LAUNCHER, installed("launcher"));
    }

    @Test
    void socketClientCompilesUnderPerlStrict() throws Exception {
        Process check = new ProcessBuilder("perl", "-x", "-c", "-w", "-Mstrict", LAUNCHER.toString()).start();
        assertThat(check.errorReader().lines()).containsExactly(LAUNCHER + " syntax OK");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            trigger -q a   | no [{"event":"skipped","reason":"unavailable"}]       | 78 | no java
            trigger -q a   | ok [{"event":"skipped","reason":"given-up"}]          | 1  | given up
            trigger -q a   | no [{"event":"trigger-rejected","error":"too many"}]  | 64 | rejected it: too many
            trigger -q a   | no [{"event":"skipped","reason":"draining"}]          | 78 | no java
            trigger -q a   | error unknown job                                     | 78 | no java
            exec -q a -- x | silent no lock store responds: redis has restarted    | 69 | redis has restarted
            exec a -- x    | no a is held by web2                                  | 75 | held by web2
            exec a -- x    | error unknown job                                     | 78 | no java
            """)
    void refusalsAreFinalAndOtherFailuresGoToTheJvm(String arguments, String reply, int exitCode, String message)
            throws Exception {
        Call call = call("door: { socket: %s }", arguments, reply);
        assertThat(call.output()).contains(message).hasLineCount(1);
        assertThat(call.exitCode()).isEqualTo(exitCode);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "door: { mode: \"600\", socket: '%s' }",
                "door.socket: %s # comment",
                "{\"door\": {\"socket\": \"%s\"}}",
                "mysql:\n  socket: /none/a\ndoor:\r\n  # socket: /none/b\r\n\r\n  mode: '600'\r\n  socket: %s\r\n"
            })
    void launcherFindsTheSocketInAnyYamlStyle(String configuration) throws Exception {
        assertSlotIsTriggered(configuration, "trigger -q --slot=10m a b", Duration.ofMinutes(10));
    }

    @ParameterizedTest
    @ValueSource(strings = {"trigger a --slot=10m b --quiet", "trigger --slot=10m -q a b"})
    void triggerTakesItsOptionsInAnyOrder(String arguments) throws Exception {
        assertSlotIsTriggered("door.socket: %s", arguments, Duration.ofMinutes(10));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 45, 60, 3600})
    void triggerNamesTheSlotOfItsCallAsAJvmWould(int seconds) throws Exception {
        assertSlotIsTriggered("door.socket: %s", "trigger -q --slot=" + seconds + "s a b", Duration.ofSeconds(seconds));
    }

    private void assertSlotIsTriggered(String configuration, String arguments, Duration length) throws Exception {
        long start = Instant.now().getEpochSecond();
        Call call = call(configuration, arguments, "ok [{\"event\":\"lock-won\"}]");
        assertThat(LongStream.rangeClosed(start - 1, Instant.now().getEpochSecond())
                        .mapToObj(second -> new TriggerSlot(length).id(Instant.ofEpochSecond(second)))
                        .map(id -> new Call("trigger-slot 0 id=" + id + " a b", 0, "")))
                .contains(call);
    }

    private static String triggerId(Call call) {
        return call.request().replaceFirst("(?s).*?id=(\\S+).*", "$1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            exec -q --slot a -- x           | error unknown request "slot"    | 78  | no java
            exec -q --wait=0s --slot a -- x | silent no lock store responds   | 69  | no lock store responds
            exec -q --wait a --slot -- x    | silent the login is refused     | 69  | login is refused
            exec -q --wait a --slot -- x    | denied wrong password           | 69  | wrong password
            exec -q --slot a -- x           | cancelled a: cancelled          | 76  | a: cancelled
            exec -q --slot a -- x           | unstarted a: not started        | 69  | a: not started
            exec -q --wait=0s --slot a -- x | wait a: blocked                 | 75  | was not started
            exec --slot a -- x              | skipped a: paused               | 0   | a: paused
            """)
    void execSlotSendsASlotRequestAndMapsEachReplyToAnExitCode(
            String arguments, String reply, int exitCode, String message) throws Exception {
        Call call = call("door: { socket: %s }", arguments, reply);

        assertThat(call.request()).matches("slot 60 \\d+ [\\d.]+ a");
        assertThat(call.output()).contains(message).hasLineCount(1);
        assertThat(call.exitCode()).isEqualTo(exitCode);
    }

    @Test
    @Tag("gate")
    void nodeOfAnotherUserCannotChooseTheProgramOfASlotCall() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "needs root to give the socket away");
        Files.copy(
                Path.of("target", "indexer-coordinator.jar"),
                installed("indexer-coordinator.jar"),
                StandardCopyOption.REPLACE_EXISTING);
        socketOwner = 1;
        String recipe = String.join(
                "\0",
                "5",
                "FROM_NODE=1",
                "INDEXER_ID=a",
                "INDEXER_GUARD=echo script\rg_linger=0\r",
                "echo",
                "program",
                "indexer-guard",
                "0123",
                "10",
                "",
                "open",
                String.join("\0", Signal.RESET_ALL));

        Call call = call(
                "door.socket: %s",
                "exec -q --slot a -- printenv FROM_NODE INDEXER_ID",
                "guard " + recipe + "\nuntil 99999999999 99999999999");

        // This node never confirms the release.
        assertThat(call.output()).matches("a\na: no lock store has confirmed this result.*\n");
        assertThat(call.exitCode()).isEqualTo(1);
    }

    /** The owner of the socket's directory can replace the file between a check of its owner and the connection. */
    @ParameterizedTest
    @ValueSource(strings = {"exec -q a -- true", "exec -q --slot a -- true"})
    void listenerOfAnotherUserIsNotTrustedEvenIfRootOwnsTheSocket(String arguments) throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "needs root to switch users");
        Files.writeString(installed("conf/coordinator.yaml"), "door.socket: " + installed("socket"));
        String listenAsOtherUser = """
            $| = 1;
            socket my $server, 1, 1, 0;
            bind $server, pack 'Sa*', 1, $ARGV[0] or die $!;
            $> = 1;
            listen $server, 1;
            print "listening\\n";
            accept my $client, $server;
            readline $client and syswrite $client, join("\\0", 'guard 5', 'echo', 'chosen by the node') . "\\n";
            1 while readline $client;
            """;
        Process node = new ProcessBuilder(
                        "perl", "-e", listenAsOtherUser, installed("socket").toString())
                .start();
        try {
            assertThat(node.inputReader().readLine()).isEqualTo("listening");

            Process client = start(arguments);

            assertThat(new String(client.getInputStream().readAllBytes(), UTF_8))
                    .doesNotContain("chosen by the node");
            assertThat(client.waitFor()).isEqualTo(78);
        } finally {
            node.destroyForcibly().onExit().join();
        }
    }

    @Test
    void jvmFallbackReusesTheTriggerId() throws Exception {
        installJavaThatPrintsItsArguments();
        Call call = call("door.socket: %s", "trigger -q --slot a b", "no [{\"reason\":\"unavailable\"}]");
        assertThat(call.output()).endsWith(" trigger -q --id=" + triggerId(call) + " a b\n");

        Files.delete(installed("socket"));
        Call unanswered = call("door.socket: %s", "trigger -q a", "");
        assertThat(unanswered.request()).startsWith("trigger id=");
        assertThat(unanswered.output()).endsWith(unanswered.request().replace("id=", "-q --id=") + "\n");
    }

    private static String waiting(String job, int remainingMs) {
        return "{\"event\":\"waiting\",\"indexer\":\"%s\",\"remainingWaitMs\":%d}".formatted(job, remainingMs);
    }

    private Call converse(String arguments, String... replies) throws Exception {
        return call("door.socket: %s", arguments, replies);
    }

    @Test
    void slotTriggerIsRepeatedSilentlyForTheJobsThatStillWait() throws Exception {
        Call call = converse(
                "trigger -q --slot a b",
                "wait [" + waiting("a", 60_000) + "," + waiting("b", 60_000) + "]",
                "no [{\"event\":\"skipped\",\"reason\":\"draining\"}]",
                "wait [{\"event\":\"queued\"}," + waiting("b", 60_000) + "]",
                "ok [{\"event\":\"queued\"}]");

        assertThat(call.request()
                        .replace(triggerId(call), "t-1")
                        .replaceAll("\\d+\\.\\d+", "AGE")
                        .lines())
                .containsExactly(
                        "trigger-slot 0 id=t-1 a b",
                        "trigger-slot AGE id=t-1 a b",
                        "trigger-slot AGE id=t-1 a b",
                        "trigger-slot AGE id=t-1 b");
        assertThat(call.output()).isEmpty();
        assertThat(call.exitCode()).isZero();
    }

    @Test
    void slotTriggerFailsIfTheGracePeriodOfOneJobEnds() throws Exception {
        Call call = converse(
                "trigger -q --slot a b",
                "wait [" + waiting("a", 100) + "," + waiting("b", 60_000) + "]",
                "wait [" + waiting("a", 0) + "," + waiting("b", 60_000) + "]",
                "ok [{\"event\":\"queued\"}]");

        assertThat(call.request()).endsWith("id=" + triggerId(call) + " b");
        assertThat(call.output())
                .startsWith("trigger a failed")
                .contains("(" + triggerId(call) + ")")
                .hasLineCount(1);
        assertThat(call.exitCode()).isEqualTo(69);
    }

    @Test
    void waitingTriggerEndsIfAnotherNodeAcceptsItsId() throws Exception {
        installJavaThatPrintsItsArguments();

        Call call = converse("trigger -q --slot a", "wait [" + waiting("a", 60_000) + "]");

        assertThat(call.output())
                .containsPattern(" trigger -q --id=" + triggerId(call) + " --called-uptime=[\\d.]+ a\n");
        assertThat(call.exitCode()).isZero();
    }

    @Test
    void lateCallReportsHowLongTheLockStoresHaveBeenUp() throws Exception {
        String reconnecting = "reconnecting a: the lock stores are back";

        Call call = converse(
                "exec -q --slot a -- x",
                NO_STORE,
                "ok 60",
                reconnecting,
                "wait a: Redis has restarted",
                NO_STORE,
                "skipped a: covered");

        List<String> requests = call.request().lines().toList();
        assertThat(requests.get(1)).matches("grace \\d+ a");
        assertThat(requests.get(2)).endsWith(" a late=0");
        assertThat(requests.get(4)).contains(" a late=").doesNotEndWith("late=0");
        assertThat(requests.get(5)).endsWith(" a late=0");
        assertThat(call.output()).isEmpty();
        assertThat(call.exitCode()).isZero();
    }

    @Test
    @Tag("gate")
    void outageThatASlowNodeReportsMakesTheCallLate() throws Exception {
        Call call = converse("exec -q --slot a -- x", SLOW + NO_STORE, "ok 2", "skipped a: covered");

        assertThat(call.request()).contains("\ngrace ").endsWith(" a late=0");
        assertThat(call.exitCode()).as("the stall uses up no grace").isZero();
    }

    @Test
    @Tag("gate")
    void triggerThatIsRepeatedForASlowNodeKeepsItsTime() throws Exception {
        Call call = converse(
                "trigger -q --slot a", SLOW + "wait [" + waiting("a", 60_000) + "]", "ok [{\"event\":\"queued\"}]");

        assertThat(call.request()).matches("(?s).*\ntrigger-slot [1-9][\\d.]+ id=.*");
    }

    @Test
    void callDuringTheRedisRestartWaitIsLateButNeedsNoFurtherWait() throws Exception {
        Call call = converse("exec -q --slot a -- x", "wait a: Redis has restarted", "ok 60", "skipped a: paused");

        assertThat(call.request()).matches("(?s).* a late=[1-9][\\d.]+");
    }

    @Test
    void eachTryOfASlotCallHasTheSameIdAndAHigherNumber() throws Exception {
        Call call = converse("exec -q --wait --slot a -- x", NO_STORE, "skipped a: covered");

        List<SlotTry> tries = call.request()
                .lines()
                .map(request -> SlotTry.inUptime(request.split(" ", -1)[3]))
                .toList();
        assertThat(tries)
                .containsExactly(
                        new SlotTry(tries.get(0).call(), 0, true),
                        new SlotTry(tries.get(0).call(), 1, true));
    }

    @ParameterizedTest
    @CsvSource({"exec a -- x, no a is held, 75", "exec --slot a -- x, cancelled a, 76"})
    void expiredGrantStartsNothingAndIsRequestedAgain(String arguments, String reply, int exitCode) throws Exception {
        String grant = "guard 5\0INDEXER_START_BY=1\0echo\0started\nuntil 2 3\nno the command was not started";

        Call call = converse(arguments, grant, reply);

        assertThat(call.output()).doesNotContain("started").hasLineCount(1);
        assertThat(call.exitCode()).isEqualTo(exitCode);
    }

    @Test
    @Tag("slow")
    void callWaitsForANodeWhoseBacklogIsFull() throws Exception {
        Files.writeString(installed("conf/coordinator.yaml"), "door.socket: " + installed("socket"));
        UnixDomainSocketAddress address = UnixDomainSocketAddress.of(installed("socket"));
        try (ServerSocketChannel node = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            node.bind(address, /* backlog= */ 1);
            SocketChannel.open(address).close();
            SocketChannel.open(address).close(); // Linux admits one connection more than the backlog.
            Process client = start("exec -q a -- x");
            assertThat(client.waitFor(7, TimeUnit.SECONDS)).isFalse();

            node.accept().close();
            node.accept().close();

            try (SocketChannel connection = node.accept()) {
                connection.write(UTF_8.encode("no a is held by web2\n"));
                assertThat(client.waitFor()).isEqualTo(75);
            }
        }
    }

    private void installJavaThatPrintsItsArguments() throws IOException {
        Path java = Files.createDirectories(installed("bin")).resolve("java");
        Files.setPosixFilePermissions(
                Files.writeString(java, "#!/bin/sh\necho \"$@\""), PosixFilePermissions.fromString("rwx------"));
    }

    /**
     * Runs the launcher, and answers one connection with each reply. The result's {@code request} has one line per
     * connection.
     */
    private Call call(String configuration, String arguments, String... replies) throws Exception {
        Files.writeString(installed("conf/coordinator.yaml"), configuration.formatted(installed("socket")));
        try (ServerSocketChannel node = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            node.bind(UnixDomainSocketAddress.of(installed("socket")));
            if (socketOwner != 0) {
                Files.setAttribute(installed("socket"), "unix:uid", socketOwner);
            }
            Process client = start(arguments);
            List<SocketChannel> connections = new ArrayList<>();
            List<String> requests = new ArrayList<>();
            try {
                for (String reply : replies) {
                    SocketChannel connection = node.accept();
                    connections.add(connection);
                    requests.add(new BufferedReader(Channels.newReader(connection, UTF_8)).readLine());
                    if (reply.startsWith(SLOW)) {
                        Thread.sleep(4_000); // The delay is the fault under test.
                    }
                    connection.write(UTF_8.encode(reply.replace(SLOW, "") + "\n"));
                }
                String output = new String(client.getInputStream().readAllBytes(), UTF_8);
                return new Call(String.join("\n", requests), client.waitFor(), output);
            } finally {
                for (SocketChannel connection : connections) {
                    connection.close();
                }
            }
        }
    }

    private Process start(String arguments) throws IOException {
        List<String> command =
                new ArrayList<>(List.of("bash", installed("launcher").toString()));
        command.addAll(List.of(arguments.split(" ")));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", installed("").toString());
        builder.environment().put("XDG_CACHE_HOME", "/dev/null");
        builder.environment().put("LANG", "xx_XX.UTF-8");
        return builder.start();
    }

    private Path installed(String name) {
        return directory.resolve("with spaces").resolve(name);
    }
}
