import io.github.indexercoordinator.EmbeddedNode;
import io.vertx.core.Future;
import java.nio.file.Path;

/** Embeds a node with the classes of 9f80b0a9. It must keep working unchanged. */
public class Embedder {
    public static void main(String[] args) throws Exception {
        EmbeddedNode node = EmbeddedNode.builder()
                .file(Path.of(args[0]))
                .job("digest", "0 6 * * *", context -> System.out.println("digest"))
                .job("import", context -> System.out.println("import"))
                .set("jobs.import.timeout", "10m")
                .asyncJob("feed", context -> Future.succeededFuture())
                .onEvent(event -> System.out.println(event.getString("event")))
                .start()
                .await();
        try {
            System.out.println(node.httpPort());
            System.out.println(node.isReady());
            System.out.println(node.trigger("import").await());
        } finally {
            node.stop();
        }
    }
}
