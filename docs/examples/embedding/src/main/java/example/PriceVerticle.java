package example;

import io.github.indexercoordinator.EmbeddedNode;
import io.vertx.core.*;
import io.vertx.core.json.JsonObject;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

public final class PriceVerticle extends VerticleBase {
    @Override
    public Future<?> start() {
        return EmbeddedNode.builder(vertx)
                .redis(System.getenv("REDIS_URL"))
                .set("namespace", "prices:")
                .job("price", run -> run.log("indexing prices"))
                .set("jobs.price.whenBusy", "queue")
                .start();
    }

    /** Triggers the job, and returns the outcome of the run that covers the trigger. */
    public Future<String> reindex(String id) {
        Promise<Long> firstFence = Promise.promise();
        Promise<String> outcome = Promise.promise();
        // Subscribe first, because the run can end before the reply arrives.
        var events = vertx.eventBus().<JsonObject>localConsumer("indexer.fleet.events", message -> {
            JsonObject event = message.body();
            firstFence.future().onSuccess(fence -> {
                if (isFinalRelease(event) && event.getLong("fence") >= fence) {
                    outcome.tryComplete(event.getString("outcome"));
                }
            });
        });
        return vertx.eventBus().<JsonObject>request("indexer.trigger", JsonObject.of("indexer", "price", "id", id))
                .compose(reply -> {
                    JsonObject decision = reply.body();
                    switch (decision.getString("event", "")) {
                        case "lock-won" -> firstFence.complete(decision.getLong("fence"));
                        case "queued" -> firstFence.complete(decision.getLong("since"));
                        default -> outcome.fail("skipped, rejected or undecided: " + decision);
                    }
                    return outcome.future();
                })
                .timeout(10, TimeUnit.MINUTES)
                .eventually(events::unregister);
    }

    private static boolean isFinalRelease(JsonObject event) {
        if (!"released".equals(event.getString("event")) || !"price".equals(event.getString("indexer"))) {
            return false;
        }
        boolean otherCommand = event.getString("source").matches("exec( .*)?");
        boolean cutShort = event.getString("outcome").matches("interrupted|lock-lost");
        boolean runsAgain = event.containsKey("retryInMs") || (cutShort && !event.getBoolean("abandoned", false));
        return !otherCommand && !runsAgain;
    }

    public static void main(String[] args) {
        Vertx vertx = Vertx.vertx();
        try {
            PriceVerticle prices = new PriceVerticle();
            vertx.deployVerticle(prices).await();
            String outcome = prices.reindex(UUID.randomUUID().toString()).await();
            if (!outcome.equals("succeeded")) {
                throw new IllegalStateException("price: " + outcome);
            }
            System.out.println("warming the cache");
        } finally {
            vertx.close().await(); // Also stops the node.
        }
    }
}
