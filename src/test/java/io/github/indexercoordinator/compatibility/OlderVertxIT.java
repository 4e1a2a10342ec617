package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.EmbeddedNode;
import io.github.indexercoordinator.JobHandler;
import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Applications whose class path replaces some of the Vert.x libraries. */
@Tag("slow")
final class OlderVertxIT {
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @AutoClose
    private final TestStores stores = new TestStores();

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            vertx-redis-client | REDIS | Redis needs Vert.x 5.2 or newer, but found vertx-redis-client 5.0.7
            vertx-mysql-client | MYSQL | MySQL needs Vert.x 5.2 or newer, but found vertx-mysql-client 5.0.7
            vertx-core         | BOTH  | MySQL needs Vert.x 5.2 or newer, but found vertx-core 5.0.7
            vertx-core         | REDIS | outcome: succeeded
            vertx-redis-client | MYSQL | outcome: succeeded
            """)
    void olderVertxModuleFailsTheStartOnlyIfAConfiguredStoreNeedsANewerOne(String module, Setup setup, String expected)
            throws Exception {
        String classPath =
                CLASS_PATH.replaceFirst("[^:]*/" + module + "-5[^/:]*", "target/vertx-5.0/" + module + "-5.0.7.jar");

        assertThat(run(classPath, setup)).contains(expected).doesNotContain("store-down");
    }

    @ParameterizedTest
    @CsvSource({"io.vertx.redis.client, Redis, REDIS", "io.vertx.sqlclient, PoolOptions, MYSQL"})
    void linkageErrorFailsTheStartAndIsNotReportedAsAnOutage(String inPackage, String type, Setup setup)
            throws Exception {
        Path stub = Files.writeString(
                folder.resolve(type + ".java"), "package " + inPackage + "; public interface " + type + " {}");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", folder.toString(), stub.toString()))
                .isZero();

        assertThat(run(folder + ":" + CLASS_PATH, setup))
                .containsPattern("start failed: .*a library on the class path is incompatible")
                .doesNotContain("store-down");
    }

    private String run(String classPath, Setup setup) throws Exception {
        Path file = Files.writeString(folder.resolve("c.yaml"), stores.yaml(setup) + """
                http: { port: 0, token: not-a-secret }
                indexers: { report: { command: [] } }
                """);

        return Programs.run(Programs.java("-cp", classPath, Application.class.getName(), file.toString())
                .redirectErrorStream(true));
    }

    /** Runs one job, and prints the outcome or why the node did not start. */
    static final class Application {
        private Application() {}

        public static void main(String[] arguments) {
            Vertx vertx = Vertx.vertx();
            Promise<String> outcome = Promise.promise();
            vertx.eventBus().<JsonObject>consumer("indexer.events", event -> {
                if (event.body().getString("event").equals("released")) {
                    outcome.tryComplete("outcome: " + event.body().getString("outcome"));
                }
            });
            JobHandler handler = context -> vertx.timer(1);
            Future<String> result = EmbeddedNode.start(vertx, Path.of(arguments[0]), Map.of("report", handler))
                    .<String>compose(
                            node -> vertx.eventBus()
                                    .request("indexer.trigger", "report")
                                    .compose(decision -> outcome.future()),
                            failure -> Future.succeededFuture("start failed: " + failure.getMessage()));
            String text = answer(result);
            System.out.println(text);
            answer(vertx.close());
        }
    }
}
