package io.github.indexercoordinator.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.event.CoordinatorEvent.StoreDown;
import io.github.indexercoordinator.event.SampleEvents;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.LinkFailure.Kind;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class OverviewRoutesTest {
    private TestNode node;
    private RawHttp http;

    @BeforeEach
    void start(Vertx vertx) throws TimeoutException {
        node = new TestNode(vertx);
        http = node.start();
    }

    @CanIgnoreReturnValue
    private JsonObject get(String path) throws IOException {
        return new JsonObject(http.get(path).body());
    }

    @Test
    void overviewHasEachJobsSettingsAndRecentEvents() throws IOException {
        node.recent.publish(SampleEvents.won(), true);

        JsonObject overview = get("/api/overview");

        assertEquals("web1", overview.getString("node"));
        assertEquals(TestNode.NOW.toString(), overview.getString("at"));
        JsonObject price = named(overview.getJsonArray("indexers"), "price");
        assertEquals(new JsonArray().add("catalog"), price.getJsonArray("groups"));
        assertEquals(60_000, price.getLong("ttlMs"));
        assertEquals(Duration.ofHours(6).toMillis(), price.getLong("tooLongMs"));
        assertEquals(1, price.getJsonArray("events").size());
        assertEquals(24, price.getJsonArray("skips").size());
    }

    @Test
    void locksRouteListsEveryLockAndTheStoresHealth() throws IOException {
        node.health.listenerFor("redis").down(new LinkFailure(Kind.NOT_SENT, "", "connection refused"));

        JsonObject answer = get("/api/locks");

        assertEquals(2, answer.getJsonArray("locks").size());
        assertTrue(named(answer.getJsonArray("locks"), "stock").containsKey("ageMs"));
        assertEquals("catalog", answer.getJsonArray("groups").getJsonObject(0).getString("group"));
        assertEquals(
                new JsonArray()
                        .add(new JsonObject()
                                .put("store", "redis")
                                .put("required", true)
                                .put("answers", false)
                                .put("since", TestNode.NOW.toString())
                                .put("error", "connection refused")),
                answer.getJsonArray("stores"));
    }

    @Test
    void lockReadsAreCachedUntilInvalidatedByAnEvent() throws IOException {
        get("/api/locks");
        int once = node.locks.requests.get();
        get("/api/locks");
        assertEquals(once, node.locks.requests.get());

        node.locks.setLock("price", "a-script", Duration.ofMinutes(1));
        node.locks.setLock("group.catalog", "a-script", Duration.ofMinutes(1));
        node.locks.setLock("stock", "a-script", Duration.ofMinutes(1));
        node.invalidator.onEvent(SampleEvents.won());
        JsonObject afterEvent = get("/api/locks");
        assertThat(node.locks.requests).hasValue(once + 1);
        assertThat(named(afterEvent.getJsonArray("locks"), "price").getBoolean("held"))
                .isTrue();
        assertThat(afterEvent.getJsonArray("groups").getJsonObject(0).getBoolean("held"))
                .isTrue();
        assertThat(named(afterEvent.getJsonArray("locks"), "stock").getBoolean("held"))
                .isFalse();

        node.invalidator.onEvent(new StoreDown(TestNode.NOW, "redis", "connection refused"));
        assertThat(lock("stock").getBoolean("held")).isTrue();
        assertThat(node.locks.requests).hasValue(once + 2);
    }

    @Test
    void pauseIsShownAlthoughAnotherReaderHasJustCachedTheJob() throws IOException {
        assertThat(node.ledgers.refresh(List.of("price")).succeeded()).isTrue();
        node.locks.setLedger("price", JsonObject.of("pause", 1, "pausedUntil", Long.MAX_VALUE / 2));

        assertThat(lock("price").getJsonObject("paused")).isNotNull();
    }

    @Test
    void cachedLockShowsItsAgeAndIsRefreshedAfterASecond() throws IOException {
        get("/api/locks");
        node.locks.setLock("price", "a-script", Duration.ofMinutes(1));

        node.uptime = Duration.ofMillis(900);
        assertThat(lock("price").getMap()).containsEntry("held", false).containsEntry("ageMs", 900);
        node.uptime = Duration.ofSeconds(1);
        assertThat(lock("price").getMap()).containsEntry("held", true).containsEntry("ageMs", 0);
    }

    @Test
    void lockIsUnknownWhileNoStoreResponds() throws IOException {
        get("/api/locks");
        node.locks.unreachable = true;
        node.uptime = Duration.ofSeconds(1);

        assertThat(lock("price").getMap())
                .containsEntry("held", null)
                .containsEntry("error", "no lock store responds: no answer");
    }

    private JsonObject lock(String job) throws IOException {
        return named(get("/api/locks").getJsonArray("locks"), job);
    }

    private static JsonObject named(JsonArray all, String indexer) {
        return all.stream()
                .map(JsonObject.class::cast)
                .filter(each -> each.getString("indexer").equals(indexer))
                .findAny()
                .orElseThrow();
    }
}
