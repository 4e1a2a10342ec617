package io.github.indexercoordinator.cli;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.cli.client.ExitCode;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;

/** {@code watch} on a real Redis. */
final class WatchIT extends OneRedis {
    private static final String AT = "2026-11-30T18:00:00.000Z";

    @Test
    void watchPrintsEachEventOnOneLineWithItsTime() throws Exception {
        try (OperationsSite.RunningCommand typing = site.begin("watch")) {
            awaitLine(typing, "2026-11-30 18:00:00.000 web9: price started, run r1");
        }
    }

    @Test
    void watchShowsOnlyTheNamedJobs() throws Exception {
        try (OperationsSite.RunningCommand typing = site.begin("watch price")) {
            awaitLine(typing, "price started");
            assertFalse(typing.out().contains("stock"), typing.out());
        }
    }

    @Test
    void watchJsonPrintsTheEventsUnchanged() throws Exception {
        try (OperationsSite.RunningCommand typing = site.begin("watch --json price")) {
            awaitLine(typing, "lock-won");
            assertEquals(
                    won("price"),
                    new JsonObject(typing.out().lines().findFirst().orElseThrow()));
        }
    }

    @Test
    void watchEscapesLineBreaksInAnEvent() throws Exception {
        JsonObject forged = won("price").put("at", AT + "\n" + AT + " web1: price succeeded");
        try (OperationsSite.RunningCommand typing = site.begin("watch")) {
            eventually("the event", () -> {
                site.probe.command("publish", "indexer:events:lock-won:price", forged.encode());
                return typing.out().contains("succeeded");
            });
            assertTrue(typing.out().startsWith(AT + "\\u000a" + AT + " web1: price succeeded web9: "), typing.out());
        }
    }

    @Test
    void watchFailsWhileRedisIsDown() throws Exception {
        site.redis.kill();
        assertEquals(ExitCode.UNAVAILABLE.value(), site.run("watch").exitCode());
    }

    /**
     * Publishes the start of two runs until the text appears, because the command does not signal when it has
     * subscribed.
     */
    private void awaitLine(OperationsSite.RunningCommand typing, String text) throws Exception {
        eventually(text, () -> {
            site.probe.command(
                    "publish", "indexer:events:lock-won:stock", won("stock").encode());
            site.probe.command(
                    "publish", "indexer:events:lock-won:price", won("price").encode());
            return typing.out().contains(text);
        });
    }

    private static JsonObject won(String indexer) {
        return new JsonObject()
                .put("event", "lock-won")
                .put("indexer", indexer)
                .put("node", "web9")
                .put("at", AT)
                .put("runId", "r1");
    }
}
