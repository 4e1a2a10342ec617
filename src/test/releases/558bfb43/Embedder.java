import io.github.indexercoordinator.BlockingJob;
import io.github.indexercoordinator.EmbeddedNode;
import io.github.indexercoordinator.JobHandler;
import io.github.indexercoordinator.config.ConfigurationException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Path;

/** Embeds a node with the classes of 558bfb43. It must keep working unchanged. */
public class Embedder {
    public static void main(String[] args) throws Exception {
        Vertx vertx = Vertx.vertx();
        try {
            EmbeddedNode.start(vertx, Path.of(args[0]))
                    .onFailure(cause -> System.err.println("invalid: " + (cause instanceof ConfigurationException)))
                    .compose(EmbeddedNode::close)
                    .await();
        } finally {
            vertx.close().await();
        }

        BlockingJob digest = context -> context.log("digest");
        JobHandler feed = context -> Future.succeededFuture();
        EmbeddedNode node = EmbeddedNode.builder()
                .file(Path.of(args[0]))
                .job("digest", "0 6 * * *", digest)
                .job("import", context -> System.out.println("import"))
                .set("jobs.import.timeout", "10m")
                .asyncJob("feed", feed)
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
