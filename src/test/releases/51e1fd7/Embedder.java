import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.guard.GuardLauncher;
import io.github.indexercoordinator.guard.GuardTools;
import io.github.indexercoordinator.magento.MagentoInstallations;
import io.github.indexercoordinator.node.HostResources;
import io.github.indexercoordinator.node.NodeVerticle;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.SystemBootClock;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Clock;

/** Embeds a node with the classes of 51e1fd7. It must keep working unchanged. */
public class Embedder {
    public static void main(String[] args) throws Exception {
        var configuration = ConfigurationLoader.ofProcess(MagentoInstallations.ofProcess()).load(Path.of(args[0]));
        BootClock clock = SystemBootClock.ofThisHost();
        var host = new HostResources(clock, Clock.systemUTC(), new GuardLauncher(GuardTools.find(), clock));
        Vertx vertx = Vertx.vertx();
        try {
            String node = vertx.deployVerticle(new NodeVerticle(configuration, host, new Secret("x"))).await();
            System.out.println(vertx.eventBus().<JsonObject>request("indexer.trigger", "report").await().body());
            vertx.undeploy(node).await();
        } finally {
            vertx.close().await();
        }
    }
}
