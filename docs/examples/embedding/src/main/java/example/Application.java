package example;

import io.github.indexercoordinator.EmbeddedNode;

/** Writes a report at startup and every day at 06:00 UTC, in one of the processes that share a Redis server. */
public final class Application {
    public static void main(String[] args) {
        EmbeddedNode node = EmbeddedNode.builder()
                .redis(System.getenv("REDIS_URL"))
                .set("namespace", "reports:")
                .job("report", "0 6 * * *", context -> {
                    for (int page = 1; page <= Integer.getInteger("pages", 300); page++) {
                        context.log("writing page " + page + " of attempt " + context.attempt());
                        Thread.sleep(1000); // A timeout, a cancellation or a lost lease interrupts this.
                    }
                })
                .set("jobs.report.onInterrupt", "repeat") // After a crash, another process writes the report.
                .start().await();
        Runtime.getRuntime().addShutdownHook(new Thread(node::stop));
        System.out.println("trigger " + node.trigger("report").await().getString("event"));
    }
}
