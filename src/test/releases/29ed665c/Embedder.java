import io.github.indexercoordinator.EmbeddedNode;
import java.nio.file.Path;

/** Embeds a node with the classes of 29ed665c. It must keep working unchanged. */
public class Embedder {
    public static void main(String[] args) throws Exception {
        EmbeddedNode node = EmbeddedNode.builder()
                .file(Path.of(args[0]))
                .job("digest", "0 6 * * *", context -> System.out.println("digest"))
                .job("import", context -> System.out.println("import"))
                .set("jobs.import.timeout", "10m")
                .start()
                .await();
        try {
            System.out.println(node.httpPort());
            System.out.println(node.trigger("import").await());
        } finally {
            node.stop();
        }
    }
}
