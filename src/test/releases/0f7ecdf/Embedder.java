import io.github.indexercoordinator.EmbeddedNode;
import io.github.indexercoordinator.config.NotifySettings;
import io.github.indexercoordinator.config.Secret;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Embeds a node with the classes of 0f7ecdf. It must keep working unchanged. */
public class Embedder {
    public static void main(String[] args) throws Exception {
        System.out.println(new NotifySettings(1, Duration.ZERO, List.of(
                new NotifySettings.Mail(new Secret("smtp://localhost"), "a@example.com", List.of("b@example.com")),
                new NotifySettings.Webhook(new Secret("https://example.com")),
                new NotifySettings.Slack(new Secret("https://example.com")),
                new NotifySettings.Command(List.of("true")))));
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
