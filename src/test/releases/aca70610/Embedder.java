import io.github.indexercoordinator.EmbeddedNode;
import io.github.indexercoordinator.config.ConfigurationException;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;

/** Embeds a node with the classes of aca70610. It must keep working unchanged. */
public class Embedder {
    public static void main(String[] args) throws Exception {
        System.out.println(new ConfigurationException(List.of("a mistake")).remainder());
        Vertx vertx = Vertx.vertx();
        try {
            EmbeddedNode node = EmbeddedNode.start(vertx, Path.of(args[0])).await();
            System.out.println(node.httpPort());
            JsonObject trigger = JsonObject.of("indexer", "report");
            System.out.println(vertx.eventBus().<JsonObject>request("indexer.trigger", trigger).await().body());
            node.close().await();
        } finally {
            vertx.close().await();
        }
    }
}
