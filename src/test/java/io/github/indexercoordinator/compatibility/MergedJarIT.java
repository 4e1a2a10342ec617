package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.EmbeddedNode;
import io.github.indexercoordinator.config.host.Version;
import io.github.indexercoordinator.testing.Ports;
import io.vertx.core.Promise;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the node's resources do not collide with an application's, even if both are merged into one jar. */
final class MergedJarIT {
    private static final Map<String, String> APPLICATION_FILES = Map.of(
            "sql/schema.sql", "DROP TABLE IF EXISTS orders",
            "version.properties", "version=the application's",
            "dashboard/index.html", "the application's",
            "guard/guard.sh", "exit 1");

    @Test
    void libraryJarHasOnlyItsOwnPackageAndMetadata() throws Exception {
        try (ZipFile library = new ZipFile("target/indexer-coordinator-" + Version.current() + ".jar")) {
            assertThat(library.stream().map(ZipEntry::getName))
                    .filteredOn(name -> !name.startsWith("io/github/indexercoordinator/"))
                    .filteredOn(name -> !name.startsWith("META-INF/maven/io.github.indexercoordinator/"))
                    .isSubsetOf("io/", "io/github/", "META-INF/", "META-INF/maven/", "META-INF/MANIFEST.MF");
        }
    }

    @Test
    void executableJarHasTheGuardWhereLaunchersReadIt() throws Exception {
        try (ZipFile executable = new ZipFile(Release.CURRENT_JAR.toFile())) {
            ZipEntry guard = executable.getEntry("guard/guard.sh");

            assertThat(guard.getMethod()).isEqualTo(ZipEntry.DEFLATED);
            assertThat(executable.getInputStream(guard))
                    .hasBinaryContent(Files.readAllBytes(Path.of("src/main/resources/guard/guard.sh")));
        }
    }

    @Test
    @Tag("gate")
    void nodeInAMergedJarUsesNoResourceOfTheApplication(@TempDir Path folder) throws Exception {
        Path merged = Files.copy(Release.CURRENT_JAR, folder.resolve("merged application.jar"));
        try (FileSystem entries = FileSystems.newFileSystem(merged)) {
            for (Map.Entry<String, String> file : APPLICATION_FILES.entrySet()) {
                Path path = entries.getPath("/" + file.getKey());
                Files.createDirectories(path.getParent());
                Files.writeString(path, file.getValue());
            }
        }
        try (TestStores stores = new TestStores()) {
            stores.mysql().query("CREATE TABLE orders AS SELECT 17 AS id");

            String output = Programs.run(Programs.java(
                    "-cp",
                    merged + ":" + System.getProperty("java.class.path"),
                    Application.class.getName(),
                    stores.mysqlUri(),
                    Integer.toString(Ports.free())));

            assertThat(stores.mysql().query("SELECT id FROM orders")).isEqualTo("17");
            assertThat(output)
                    .contains("outcome: succeeded", "version: " + Version.current(), "<html")
                    .doesNotContain("the application's");
        }
    }

    /** Runs a command, and prints its outcome, the node's version and the dashboard. */
    static final class Application {
        private Application() {}

        public static void main(String[] arguments) throws Exception {
            Promise<String> outcome = Promise.promise();
            EmbeddedNode node = answer(EmbeddedNode.builder()
                    .mysql(arguments[0])
                    .set("mysql.commandTimeout", "5s")
                    .set("http.port", Integer.parseInt(arguments[1]))
                    .set("http.token", "not-a-secret")
                    .set("jobs.report.command", List.of("true"))
                    .set("jobs.report.directory", ".")
                    .onEvent(event -> {
                        if (event.getString("event").equals("released")) {
                            outcome.tryComplete(event.getString("outcome"));
                        }
                    })
                    .start());
            URI dashboard = URI.create("http://127.0.0.1:" + node.httpPort() + "/");
            try (InputStream page = dashboard.toURL().openStream()) {
                eventually("the node is ready", node::isReady);
                answer(node.trigger("report"));
                System.out.println("outcome: " + answer(outcome.future()));
                System.out.println("version: " + Version.current());
                page.transferTo(System.out);
            } finally {
                node.stop();
            }
        }
    }
}
