package io.github.indexercoordinator.demo;

import io.github.indexercoordinator.testing.EventFeed;
import io.github.indexercoordinator.testing.Site;
import io.vertx.core.json.JsonObject;

/** The part of the demo in which a trigger arrives while its job is running, its group is busy or the job is paused. */
final class TurnsStory {
    private final Site site;
    private final Narrator narrator;
    private final EventFeed events;
    private final RedisShell redis;
    private final Shell shell;

    TurnsStory(Site site, Narrator narrator, EventFeed events, RedisShell redis) {
        this.site = site;
        this.narrator = narrator;
        this.events = events;
        this.redis = redis;
        this.shell = new Shell(site, narrator);
    }

    void play() throws Exception {
        oneMoreRunFollows();
        aGroupTakesTurns();
        nothingStartsInAPause();
    }

    private void oneMoreRunFollows() throws Exception {
        narrator.act("With whenBusy: queue, any number of triggers during a run cause one more run");
        triggerWithId("import-1");
        events.next("lock-won");
        othersSkip("held");
        triggerWithId("import-2");
        triggerWithId("import-3");
        allWait("held", 2);
        events.next("released");
        check("queued".equals(events.next("lock-won").getString("reason")), "it follows");
        check("succeeded".equals(events.next("released").getString("outcome")), "it succeeds");
    }

    private void aGroupTakesTurns() throws Exception {
        narrator.act("Two jobs in one group: the second waits for the first");
        trigger(Fleet.OF_GROUP.get(0));
        events.next("lock-won");
        othersSkip("held");
        trigger(Fleet.OF_GROUP.get(1));
        allWait("group", 1);
        shell.run("status", Fleet.OF_GROUP.get(0), Fleet.OF_GROUP.get(1));
        JsonObject before = events.next("released");
        check(Fleet.OF_GROUP.get(0).equals(before.getString("indexer")), "the first ends before the second begins");
        JsonObject won = events.next("lock-won");
        check(won.getLong("fence") > before.getLong("fence"), "the second comes after the first");
        events.next("released");
    }

    private void nothingStartsInAPause() throws Exception {
        narrator.act("A pause applies to every node");
        shell.run("pause", Fleet.INDEXER, "--for", "10m", "--reason", "release 42");
        trigger(Fleet.INDEXER);
        for (int node = 0; node < nodes(); node++) {
            skip("paused");
        }
        shell.run("resume", Fleet.INDEXER);
    }

    private void trigger(String indexer) throws Exception {
        redis.show("PUBLISH", "indexer:trigger", indexer);
    }

    /** Without an id, a node cannot distinguish a second trigger from a late delivery of the first. */
    private void triggerWithId(String id) throws Exception {
        redis.show(
                "PUBLISH",
                "indexer:trigger",
                JsonObject.of("indexer", Fleet.QUEUEING, "id", id).encode());
    }

    private void allWait(String reason, int triggers) throws Exception {
        for (int received = 0; received < triggers * nodes(); received++) {
            String given = events.next("queued").getString("reason");
            check(reason.equals(given), "a trigger is queued as " + reason + ", but the reason is " + given);
        }
    }

    private void othersSkip(String reason) throws Exception {
        for (int other = 1; other < nodes(); other++) {
            skip(reason);
        }
    }

    private void skip(String reason) throws Exception {
        String given = events.next("skipped").getString("reason");
        check(reason.equals(given), "a trigger is skipped as " + reason + ", but the reason is " + given);
    }

    private int nodes() {
        return site.nodes().size();
    }

    private static void check(boolean condition, String what) {
        if (!condition) {
            throw new AssertionError("expectation not met: " + what);
        }
    }
}
