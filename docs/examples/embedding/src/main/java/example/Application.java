package example;

import io.github.indexercoordinator.EmbeddedNode;
import io.github.indexercoordinator.JobContext;
import io.github.indexercoordinator.JobHandler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Starts a node with a handler, triggers its job, and waits until the job has finished on any node. */
public final class Application {
    private static final int PAGES = Integer.getInteger("pages", 3);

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

            Map<String, JobHandler> handlers = Map.of("report", context -> writeReport(vertx, context));
            EmbeddedNode node = EmbeddedNode.start(vertx, Path.of("coordinator.yaml"), handlers).await();
            JsonObject decision = vertx.eventBus().<JsonObject>request("indexer.trigger", "report").await().body();
            System.out.println("trigger " + decision.getString("event"));
            System.out.println("report " + outcome.future().await(15, TimeUnit.MINUTES));
            node.close().await();
        } finally {
            vertx.close().await();
        }
    }

    /** Runs on a thread of its own, so it may block. */
    private static Future<?> writeReport(Vertx vertx, JobContext context) {
        for (int page = 1; page <= PAGES; page++) {
            vertx.timer(500).await(); // Stands for the work on one page.
            // A handler cannot be killed, so it must check before each write.
            if (context.stopRequested().isComplete() || !context.holdsLease()) {
                return Future.failedFuture("stopped before page " + page);
            }
            context.log("wrote page " + page + " of attempt " + context.attempt());
        }
        return Future.succeededFuture();
    }
}
