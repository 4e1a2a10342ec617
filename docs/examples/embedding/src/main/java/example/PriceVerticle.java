package example;

import io.github.indexercoordinator.EmbeddedNode;
import io.vertx.core.*;
import io.vertx.core.json.JsonObject;
import java.util.UUID;

public final class PriceVerticle extends VerticleBase {
    private volatile EmbeddedNode node;

    @Override
    public Future<?> start() {
        // Subscribe first, because a run can end before the reply to its trigger arrives.
        vertx.eventBus().<JsonObject>localConsumer("indexer.fleet.events", message -> onEvent(message.body()));
        return EmbeddedNode.builder(vertx)
                .redis(System.getenv("REDIS_URL"))
                .set("namespace", "prices:")
                .job("price", run -> run.log("indexing prices"))
                .set("jobs.price.whenBusy", "queue") // A change during a run needs another run.
                .start()
                .andThen(started -> node = started.result())
                .compose(started -> reindex(UUID.randomUUID().toString()));
    }

    public Future<?> reindex(String changeId) {
        return vertx.eventBus()
                .request("indexer.trigger", JsonObject.of("indexer", "price", "id", changeId))
                .onSuccess(reply -> System.out.println("decision: " + reply.body()));
    }

    private void onEvent(JsonObject event) {
        boolean released = "released".equals(event.getString("event")) && "price".equals(event.getString("indexer"));
        if (!released || event.containsKey("scope")) { // A deployment's event has a scope.
            return;
        }
        if ("succeeded".equals(event.getString("outcome"))) {
            System.out.println("warming the cache after run " + event.getString("runId"));
        }
    }

    public static void main(String[] args) {
        Vertx vertx = Vertx.vertx();
        PriceVerticle prices = new PriceVerticle();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            if (prices.node != null) {
                prices.node.stop(); // First, because running jobs may still need Vert.x and its clients.
            }
            vertx.close().await();
        }));
        try {
            vertx.deployVerticle(prices).await();
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
    }
}
