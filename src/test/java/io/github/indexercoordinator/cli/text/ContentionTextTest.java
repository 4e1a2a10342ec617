package io.github.indexercoordinator.cli.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ContentionTextTest {
    @Test
    void queuedAttemptsAreShownBesideImmediateWins() {
        String text = details(indexer().put("queued", 4L).put("wonAfterWaiting", 1L));
        assertTrue(
                text.contains(
                        "price: attempts: 7, won immediately: 1, skipped: 2 (29 %), queued: 4; 1 run was started"),
                text);
    }

    @Test
    void runSummaryListsOutcomesLostLocksAndTakeovers() {
        String text = details(indexer());
        assertTrue(
                text.contains("4 ended (1 lock-lost, 3 succeeded); 1 lost the lock; 2 took over from a dead node;"),
                text);
    }

    @Test
    void contentionEscapesControlCharactersInOutcomes() {
        JsonObject indexer = indexer();
        indexer.getJsonObject("runs").getJsonObject("outcomes").put("\u001b[2J", 1L);
        assertTrue(details(indexer).contains("1 \\u001b[2J"), details(indexer));
    }

    @ParameterizedTest
    @ValueSource(strings = {"same-moment", "unremarkable"})
    void overviewExplainsThatSkipsAreNormal(String kind) {
        JsonObject job = indexer().put("verdicts", JsonArray.of(JsonObject.of("level", "normal", "kind", kind)));
        JsonObject contention = JsonObject.of("indexers", JsonArray.of(job, job), "partial", JsonArray.of());

        assertThat(String.join("\n", new ContentionText(contention, false).overview()))
                .containsOnlyOnce(kind + " is normal");
    }

    @Test
    void verdictSharedBySeveralJobsIsPrintedOnce() {
        JsonObject verdict =
                new JsonObject().put("level", "look").put("kind", "no-store").put("text", "It did not run.");
        JsonArray both = new JsonArray();
        for (String id : new String[] {"price", "stock"}) {
            both.add(indexer().put("indexer", id).put("verdicts", new JsonArray().add(verdict)));
        }
        JsonObject contention = new JsonObject().put("indexers", both).put("partial", new JsonArray());
        String text = String.join("\n", new ContentionText(contention, false).overview());
        assertTrue(text.endsWith("\n\nprice, stock: It did not run."), text);
    }

    private static String details(JsonObject indexer) {
        JsonObject contention =
                new JsonObject().put("indexers", new JsonArray().add(indexer)).put("partial", new JsonArray());
        return String.join("\n", new ContentionText(contention, false).details());
    }

    private static JsonObject indexer() {
        JsonObject outcomes = new JsonObject().put("succeeded", 3L).put("lock-lost", 1L);
        return new JsonObject()
                .put("indexer", "price")
                .put("tries", 7L)
                .put("won", 1L)
                .put("skipped", 2L)
                .put("queued", 0L)
                .put("wonAfterWaiting", 0L)
                .put("share", 0.286)
                .put(
                        "runs",
                        new JsonObject()
                                .put("count", 4L)
                                .put("typicalMs", 90_000L)
                                .put("longestMs", 90_400L)
                                .put("lost", 1L)
                                .put("takenOver", 2L)
                                .put("outcomes", outcomes))
                .put("hosts", new JsonArray())
                .put("waits", new JsonArray())
                .put("lastSkips", new JsonArray())
                .put("verdicts", new JsonArray());
    }
}
