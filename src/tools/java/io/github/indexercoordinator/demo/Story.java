package io.github.indexercoordinator.demo;

import static io.github.indexercoordinator.testing.Eventually.eventually;

import io.github.indexercoordinator.testing.EventFeed;
import io.github.indexercoordinator.testing.NodeProcess;
import io.github.indexercoordinator.testing.ProcessFinder;
import io.github.indexercoordinator.testing.Site;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The steps of the main demo. Each step waits for the behavior that it describes, and throws an {@link AssertionError}
 * if that behavior does not occur.
 */
final class Story {
    private static final String KEY = "indexer_lock:" + Fleet.INDEXER;
    private static final String LEDGER = "{" + KEY + "}:ledger";
    private static final String FOREIGN = "backup-script";
    private static final String KILL_SCENE =
            "The winner is killed during a run: its job stops before the lease expires";

    private final Site site;
    private final Fleet fleet;
    private final Narrator narrator;
    private final EventFeed events;
    private final RedisShell redis;

    Story(Site site, Fleet fleet, Narrator narrator, EventFeed events, RedisShell redis) {
        this.site = site;
        this.fleet = fleet;
        this.narrator = narrator;
        this.events = events;
        this.redis = redis;
    }

    /** Runs the short demo, which leaves three nodes running. */
    void showTakeover() throws Exception {
        JsonObject won = race();
        narrator.act(KILL_SCENE);
        kill(won);
        runCompletes(anotherTakesOver(won));
        fleet.restart(node(won));
        narrator.say(node(won) + " was restarted, and reports its crash as a warning");
    }

    void play() throws Exception {
        JsonObject won = race();
        showLockInRedis(won);
        outliveTheFirstTtl(won);
        released();
        foreignLockExcludesUs();
        new TurnsStory(site, narrator, events, redis).play();
        JsonObject killed = winnerIsKilled();
        JsonObject repeated = anotherTakesOver(killed);
        JsonObject handedOn = nodeIsStopped(repeated);
        runCompletes(handedOn);
        new FallbackStory(site, fleet, narrator).play(events, redis);
    }

    private JsonObject race() throws Exception {
        narrator.act("Three nodes receive a trigger: one of them runs the job");
        trigger();
        JsonObject won = events.next("lock-won");
        for (int loser = 1; loser < site.nodes().size(); loser++) {
            JsonObject skipped = events.next("skipped");
            check("held".equals(skipped.getString("reason")), "the loser skips because the lock is held");
            check(node(won).equals(skipped.getString("holder")), "the loser knows the winner");
        }
        return won;
    }

    private void showLockInRedis(JsonObject won) throws Exception {
        narrator.act("The lock and the ledger in Redis");
        check(owner(won).equals(redis.show("GET", KEY)), "the lock's value is the winner's token");
        check(redis.show("PTTL", KEY) instanceof Long left && left > 0, "the lock has an expiry");
        check(
                String.valueOf(redis.show("HGET", LEDGER, "ledger")).contains(owner(won)),
                "the ledger has the winner's run");
    }

    private void outliveTheFirstTtl(JsonObject won) throws Exception {
        narrator.act("Heartbeats keep the lock beyond its TTL of " + Fleet.TTL_MILLIS + " ms");
        Renewals renewals = new Renewals();
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Fleet.TTL_MILLIS);
        eventually("the lock outlives its first ttl", () -> {
            check(owner(won).equals(redis.quietly("GET", KEY)), "the lock stays the winner's");
            return renewals.add(timeLeft()) >= 2 && System.nanoTime() > end;
        });
        narrator.say("still held after that; renewed " + renewals);
    }

    private void released() throws Exception {
        narrator.act("The job finishes, and the lock is released");
        JsonObject released = events.next("released");
        check("succeeded".equals(released.getString("outcome")), "the run succeeds");
        check(released.getLong("heldMs") > Fleet.TTL_MILLIS, "the lock was held longer than its ttl");
        check(redis.show("GET", KEY) == null, "the lock is gone");
    }

    private void foreignLockExcludesUs() throws Exception {
        narrator.act("A lock set by a shell script blocks the nodes");
        redis.show("SET", KEY, FOREIGN, "NX", "PX", "300000");
        trigger();
        for (NodeProcess node : site.nodes()) {
            JsonObject skipped = events.next("skipped");
            check(
                    FOREIGN.equals(skipped.getString("holderOwner")),
                    node.name() + " or another node reports the script as the holder");
        }
        redis.show("DEL", KEY);
    }

    private JsonObject winnerIsKilled() throws Exception {
        narrator.act(KILL_SCENE);
        trigger();
        JsonObject won = events.next("lock-won");
        kill(won);
        return won;
    }

    private void kill(JsonObject won) throws Exception {
        awaitWork(won);
        NodeProcess node = site.node(node(won));
        node.process().destroyForcibly();
        long killed = System.nanoTime();
        narrator.say("kill -9 " + node.process().pid() + " (" + node.name() + ")");
        eventually(
                "all processes of the run have exited",
                () -> ProcessFinder.of(runId(won)).isEmpty());
        check(owner(won).equals(redis.quietly("GET", KEY)), "the job stops before its lock expires");
        narrator.say("%d ms later all processes of the run have exited; last output: %s"
                .formatted((System.nanoTime() - killed) / 1_000_000, lastBeat(won)));
        redis.show("PTTL", KEY);
    }

    private JsonObject anotherTakesOver(JsonObject killed) throws Exception {
        narrator.act("Another node takes over when the lease expires");
        String beat = lastBeat(killed);
        JsonObject won = events.next("lock-won");
        check("takeover".equals(won.getString("reason")), "the run is a takeover");
        check(runId(killed).equals(won.getString("previousRunId")), "it repeats the killed run");
        check(!node(killed).equals(node(won)), "another node runs it");
        check(beat.equals(lastBeat(killed)), "the killed run wrote nothing meanwhile");
        awaitWork(won);
        return won;
    }

    private JsonObject nodeIsStopped(JsonObject running) throws Exception {
        narrator.act("That node receives SIGTERM: it stops the job and hands it off to the last node");
        NodeProcess node = site.node(node(running));
        node.process().destroy();
        narrator.say("kill -TERM " + node.process().pid() + " (" + node.name() + ")");
        check("interrupted".equals(events.next("released").getString("outcome")), "the run is reported as interrupted");
        // The guard may still be exiting after its last report, and a search for the run id alone would find it. Only
        // the command's processes have this environment variable.
        check(
                ProcessFinder.of("INDEXER_RUN_ID=" + runId(running)).isEmpty(),
                "all processes of the run exit before the lock is released");
        JsonObject won = events.next("lock-won");
        check("handoff".equals(won.getString("reason")), "the run is handed off");
        int code = node.awaitExit();
        narrator.say(node.name() + " exited with code " + code);
        check(code == 0, "a stopped node exits with 0");
        return won;
    }

    private void runCompletes(JsonObject running) throws Exception {
        narrator.act("The triggered run finally completes");
        JsonObject released = events.next("released");
        check(runId(running).equals(runId(released)), "the last run is the one that ends");
        check("succeeded".equals(released.getString("outcome")), "the run succeeds");
        check(redis.show("GET", KEY) == null, "the lock is gone");
    }

    private void trigger() throws IOException {
        redis.show("PUBLISH", "indexer:trigger", Fleet.INDEXER);
    }

    private void awaitWork(JsonObject won) throws Exception {
        eventually("the work is under way", () -> beats(won).size() >= 5);
    }

    private long timeLeft() throws IOException {
        return Long.parseLong(redis.quietly("PTTL", KEY));
    }

    private List<String> beats(JsonObject won) throws IOException {
        Path file = fleet.beats(runId(won));
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    private String lastBeat(JsonObject won) throws IOException {
        List<String> beats = beats(won);
        return beats.get(beats.size() - 1);
    }

    private static String node(JsonObject event) {
        return event.getString("node");
    }

    private static String owner(JsonObject event) {
        return event.getString("owner");
    }

    private static String runId(JsonObject event) {
        return event.getString("runId");
    }

    private static void check(boolean condition, String what) {
        if (!condition) {
            throw new AssertionError("expectation not met: " + what);
        }
    }
}
