package io.github.indexercoordinator.demo;

import static io.github.indexercoordinator.testing.Eventually.eventually;

import io.github.indexercoordinator.testing.EventFeed;
import io.github.indexercoordinator.testing.RespConnection;
import io.github.indexercoordinator.testing.Site;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The part of the demo in which Redis crashes. The current run continues under its MySQL lock, and the next run takes
 * its lock in MySQL.
 */
final class FallbackStory {
    private static final JsonArray BOTH = new JsonArray().add("redis").add("mysql");
    private static final int BEATS_OF_A_TTL = 45;

    private final Site site;
    private final Fleet fleet;
    private final Narrator narrator;
    private final Shell shell;

    FallbackStory(Site site, Fleet fleet, Narrator narrator) {
        this.site = site;
        this.fleet = fleet;
        this.narrator = narrator;
        this.shell = new Shell(site, narrator);
    }

    void play(EventFeed before, RedisShell redis) throws Exception {
        narrator.act("Redis crashes during a run: the run continues under its MySQL lock");
        redis.show("PUBLISH", "indexer:trigger", Fleet.INDEXER);
        JsonObject won = before.next("lock-won");
        check(BOTH.equals(won.getJsonArray("stores")), "the run holds both stores");
        site.redis().kill();
        narrator.say("kill -9 of Redis");
        eventually("the job runs for longer than the TTL", () -> beats(won).size() >= BEATS_OF_A_TTL);
        narrator.say("after more than the TTL of " + Fleet.TTL_MILLIS + " ms the job is still running: beat "
                + beats(won).size());
        narrator.act("The next run takes its lock in MySQL");
        shell.run("trigger", Fleet.OF_GROUP.get(1), "--wait");
        redisReturns();
    }

    private void redisReturns() throws Exception {
        narrator.act("Redis returns and receives the events it missed");
        site.redis().start();
        narrator.say("Redis has restarted without its data");
        int port = site.redis().port();
        try (EventFeed events = new EventFeed(new RespConnection(port), narrator::event);
                RedisShell redis = new RedisShell(new RespConnection(port), narrator)) {
            events.next("store-up");
            eventually(
                    "the node listens again",
                    () -> redis.quietly("PUBSUB", "NUMSUB", "indexer:trigger").contains("1"));
            redis.show("PUBLISH", "indexer:trigger", Fleet.OF_GROUP.get(0));
            JsonObject won = events.next("lock-won");
            while (Boolean.TRUE.equals(won.getBoolean("late"))) {
                won = events.next("lock-won");
            }
            check(BOTH.equals(won.getJsonArray("stores")), "the run holds both stores again");
        }
    }

    private List<String> beats(JsonObject won) throws IOException {
        Path file = fleet.beats(won.getString("runId"));
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    private static void check(boolean condition, String what) {
        if (!condition) {
            throw new AssertionError("expectation not met: " + what);
        }
    }
}
