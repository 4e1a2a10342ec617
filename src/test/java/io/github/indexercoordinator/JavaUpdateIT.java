package io.github.indexercoordinator;

import static io.github.indexercoordinator.testing.Eventually.awaitLogged;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.github.indexercoordinator.guard.GuardTools;
import io.github.indexercoordinator.magento.install.BoundedProcess;
import io.github.indexercoordinator.testing.ClassArchive;
import io.github.indexercoordinator.testing.SelfSigned;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Updates a private copy of this JDK under a running node. */
@Tag("slow")
final class JavaUpdateIT {
    private static final String JAR = ClassArchive.JAR.toAbsolutePath().toString();
    private static final String ADVICE = "Java was updated while this application was running; restart the application";
    private static final String STARTED = "msg=started";

    private final List<String> webhooks = new CopyOnWriteArrayList<>();
    private final HttpsServer receiver =
            HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private @Nullable Process node;

    @TempDir
    Path folder;

    enum Update {
        /** The new release has the same path, and its spawn helper rejects the running JVM. */
        IN_PLACE,
        /** The JDK's path contains its version, so the update removes the old directory. */
        NEW_DIRECTORY
    }

    static final class Application {
        private Application() {}

        public static void main(String[] arguments) {
            var unused =
                    EmbeddedNode.builder().file(Path.of("node.yaml")).start().await();
            System.out.println(STARTED);
        }
    }

    /**
     * Deletes its JDK's spawn helper, then searches for the guard's tools and starts a program, as Magento discovery
     * does.
     */
    static final class LateStart {
        private LateStart() {}

        public static void main(String[] arguments) throws IOException {
            Files.delete(Path.of("jdk/lib/jspawnhelper"));
            BoundedProcess process = new BoundedProcess(Map.of(), Duration.ofMinutes(1));

            assertThatThrownBy(GuardTools::find).hasMessageContaining(ADVICE);
            assertThatThrownBy(() -> process.ask(List.of("true"), Path.of("."))).hasMessageContaining(ADVICE);
            System.out.println("both errors name the update");
        }
    }

    JavaUpdateIT() throws IOException {}

    @BeforeEach
    void install() throws Exception {
        copyJdk();
        SelfSigned identity = SelfSigned.of("127.0.0.1", folder);
        trustInJdk(identity.certificate());
        receiver.setHttpsConfigurator(new HttpsConfigurator(identity.serverContext()));
        receiver.createContext("/", exchange -> {
            webhooks.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        receiver.start();
        Files.createFile(folder.resolve("alerts"));
        Files.writeString(
                folder.resolve("node.yaml"), """
                redis: { topology: none }
                http: { port: 0, token: not-a-secret }
                notify:
                  targets:
                    - webhook: https://127.0.0.1:%d/
                    - command: [sh, -c, 'cat >>alerts']
                jobs:
                  feed:
                    command: test ! -e running || exit 42; touch running; until test -e updated; do sleep 0.1; done
                    shell: sh
                    directory: %s
                    schedule: '@every 5s'
                """.formatted(receiver.getAddress().getPort(), folder));
    }

    @AfterEach
    void stop() {
        receiver.stop(0);
        if (node != null) {
            node.destroyForcibly().onExit().join();
        }
    }

    @ParameterizedTest
    @EnumSource
    void nodeRunsJobsAndSendsItsFirstAlertsAfterAJavaUpdate(Update update) throws Exception {
        updateDuringFirstRun(update, "-jar", JAR, "-c", "node.yaml", "run");

        awaitLog("outcome=succeeded");
        awaitLogged(requireNonNull(node), folder.resolve("alerts"), "exit code 42");
        eventually("the alert arrives over TLS", () -> webhooks.toString().contains("exit code 42"));
    }

    @Test
    void explicitLaunchMechanismIsKeptAndItsErrorsNameTheJavaUpdate() throws Exception {
        String choice = "-Djdk.lang.Process.launchMechanism=POSIX_SPAWN";
        updateDuringFirstRun(Update.IN_PLACE, choice, "-jar", JAR, "-c", "node.yaml", "run");

        awaitLog(ADVICE);
        eventually(
                "the command target reports the cause",
                () -> Files.readAllLines(folder.resolve("log")).stream()
                        .anyMatch(line -> line.contains("command sh") && line.contains(ADVICE)));
    }

    @ParameterizedTest
    @EnumSource
    void embeddedNodeAdvisesARestartAfterAJavaUpdate(Update update) throws Exception {
        String classPath = JAR + ":" + Path.of("target/test-classes").toAbsolutePath();
        updateDuringFirstRun(update, "-cp", classPath, Application.class.getName());

        awaitLog(ADVICE);
    }

    @Test
    void toolSearchAndDiscoveryErrorsMentionTheJavaUpdate() throws Exception {
        String classPath = System.getProperty("java.class.path");
        node = new ProcessBuilder(folder + "/jdk/bin/java", "-cp", classPath, LateStart.class.getName())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();

        assertThat(node.waitFor(2, TimeUnit.MINUTES)).isTrue();
        assertThat(folder.resolve("log")).content().contains("both errors name the update");
    }

    private void updateDuringFirstRun(Update update, String... arguments) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(folder + "/jdk/bin/java", "-XX:TieredStopAtLevel=1");
        builder.command().addAll(List.of(arguments));
        // This variable exceeds the capacity of the pipe to the spawn helper, as the command of a Magento job does.
        builder.environment().put("PADDING", "x".repeat(100_000));
        builder.environment().put("XDG_STATE_HOME", folder.toString());
        node = builder.directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
        awaitLog(STARTED); // The first run can begin while the node is still starting and loading the JDK's libraries.
        eventually("the first run has started", () -> Files.exists(folder.resolve("running")));
        assertThat(webhooks).isEmpty();

        if (update == Update.IN_PLACE) {
            Files.copy(
                    Path.of("/bin/false"), folder.resolve("jdk/lib/jspawnhelper"), StandardCopyOption.REPLACE_EXISTING);
        } else {
            Files.move(folder.resolve("jdk"), folder.resolve("next-jdk"));
        }
        Files.createFile(folder.resolve("updated"));
    }

    private void awaitLog(String text) throws Exception {
        awaitLogged(requireNonNull(node), folder.resolve("log"), text);
    }

    private void copyJdk() throws IOException {
        Path home = Path.of(System.getProperty("java.home"));
        for (String part : List.of("bin", "conf", "lib")) {
            try (Stream<Path> files = Files.walk(home.resolve(part), FileVisitOption.FOLLOW_LINKS)) {
                for (Path file : files.filter(Files::isRegularFile)
                        .filter(Files::isReadable)
                        .toList()) {
                    Path copy = folder.resolve("jdk").resolve(home.relativize(file));
                    Files.createDirectories(copy.getParent());
                    Files.copy(file, copy);
                }
            }
        }
    }

    private void trustInJdk(Path certificate) throws Exception {
        Path file = folder.resolve("jdk/lib/security/cacerts");
        Files.deleteIfExists(file);
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        try (InputStream pem = Files.newInputStream(certificate);
                OutputStream content = Files.newOutputStream(file)) {
            store.setCertificateEntry(
                    "test", CertificateFactory.getInstance("X.509").generateCertificate(pem));
            store.store(content, "changeit".toCharArray());
        }
    }
}
