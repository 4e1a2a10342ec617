import io.github.indexercoordinator.CoordinatorVerticle;
import io.github.indexercoordinator.HostResources;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.indexer.GuardLauncher;
import io.github.indexercoordinator.indexer.GuardTools;
import io.github.indexercoordinator.indexer.SystemBootClock;
import io.github.indexercoordinator.lock.BootClock;
import io.github.indexercoordinator.magento.MagentoInstallations;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Clock;

/** Embeds a node with the classes of 54bbb14. It must keep working unchanged. */
public class Embedder {
    public static void main(String[] args) throws Exception {
        var configuration = ConfigurationLoader.ofProcess(MagentoInstallations.ofProcess()).load(Path.of(args[0]));
        BootClock clock = SystemBootClock.ofThisHost();
        var host = new HostResources(clock, Clock.systemUTC(), new GuardLauncher(GuardTools.find(), clock));
        Vertx vertx = Vertx.vertx();
        try {
            String node = vertx.deployVerticle(new CoordinatorVerticle(configuration, host, new Secret("x"))).await();
            System.out.println(vertx.eventBus().<JsonObject>request("indexer.trigger", "report").await().body());
            vertx.undeploy(node).await();
        } finally {
            vertx.close().await();
        }
    }
}
