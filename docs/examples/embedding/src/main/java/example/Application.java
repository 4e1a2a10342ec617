package example;

import io.github.indexercoordinator.EmbeddedNode;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Starts a node, triggers a job, and waits until the job has finished on any node. */
public final class Application {
    public static void main(String[] args) throws Exception {
        Vertx vertx = Vertx.vertx();
        try {
            Promise<String> outcome = Promise.promise();
            vertx.eventBus().<JsonObject>consumer("indexer.fleet.events", message -> {
                JsonObject event = message.body();
                if ("released".equals(event.getString("event")) && "report".equals(event.getString("indexer"))) {
                    outcome.tryComplete(event.getString("outcome"));
                }
            });

            EmbeddedNode node = EmbeddedNode.start(vertx, Path.of("coordinator.yaml")).await();
            vertx.eventBus().request("indexer.trigger", JsonObject.of("indexer", "report")).await();
            System.out.println("report " + outcome.future().await(1, TimeUnit.MINUTES));
            node.close().await();
        } finally {
            vertx.close().await();
        }
    }
}
