package io.github.indexercoordinator.demo;

import static io.github.indexercoordinator.testing.Eventually.eventually;

import io.github.indexercoordinator.testing.EventFeed;
import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.NodeProcess;
import io.github.indexercoordinator.testing.ProcessFinder;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.Signal;
import io.github.indexercoordinator.testing.Site;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * The Redlock demo, which tests each common objection to Redlock on three independent servers. Throws an
 * {@link AssertionError} if a check fails.
 */
final class RedlockStory {
    private static final String LONG = "catalog_product_price";
    private static final String SHORT = "customer_grid";
    private static final String KEY = "indexer_lock:" + LONG;
    private static final int TTL_MILLIS = 4000;
    private static final int LOST_ANSWERS = 10;

    /** The fencing token check with which a storage system rejects a late write. */
    private static final String CHECKED = """
            if tonumber(ARGV[1]) < tonumber(redis.call('HGET', KEYS[1], 'fence') or 0) then return 'refused' end
            redis.call('HSET', KEYS[1], 'fence', ARGV[1], 'price', ARGV[2])
            return 'written'""";

    private final Site site;
    private final Narrator narrator;
    private final EventFeed events;
    private final RedisShell first;
    private final List<RedisProcess> servers = new ArrayList<>();
    private final List<FaultProxy> proxies = new ArrayList<>();

    RedlockStory(Site site, Narrator narrator, EventFeed events, RedisShell first) {
        this.site = site;
        this.narrator = narrator;
        this.events = events;
        this.first = first;
    }

    void play() throws Exception {
        servers.addAll(List.of(site.redis(), site.anotherRedis(), site.anotherRedis()));
        impossibleSetUps();
        startNodes();
        JsonObject paused = wonOnceServersVote();
        JsonObject next = aNodeIsPaused(paused);
        aWriteComesLate(paused, next);
        aClockJumps(next);
        aServerForgets(next);
        answersAreLost();
        theMajorityIsLost(next);
    }

    private void impossibleSetUps() throws Exception {
        narrator.act("Invalid setups are rejected");
        RedisProcess replica = site.anotherRedis();
        replica.follow(site.redis());
        String one = site.redis().uri();
        List<NodeProcess> refused = List.of(
                site.startNode("even", settings(List.of(one, servers.get(1).uri()))),
                site.startNode(
                        "twice", settings(List.of(one, servers.get(1).uri(), one.replace("127.0.0.1", "localhost")))),
                site.startNode("replica", settings(List.of(one, servers.get(1).uri(), replica.uri()))));
        for (NodeProcess node : refused) {
            int code = node.awaitExit();
            narrator.say(node.name() + " exited with code " + code + ": "
                    + node.lastLines(1).get(0));
            check(code == 78, "an invalid setup exits with 78");
            site.end(node);
        }
        replica.close();
    }

    private void startNodes() throws Exception {
        for (RedisProcess server : servers) {
            proxies.add(new FaultProxy("127.0.0.1", server.port()));
        }
        String direct = settings(servers.stream().map(RedisProcess::uri).toList());
        String viaProxies = settings(proxies.stream()
                .map(proxy -> "redis://127.0.0.1:" + proxy.port())
                .toList());
        site.startNodes(name -> name.equals("web1") ? viaProxies : direct, "web1", "web2", "web3");
    }

    private String settings(List<String> uris) {
        return """
                redis: { topology: redlock, uris: [%s], commandTimeout: 300ms }
                lock: { ttl: %dms, heartbeat: 1s, killGrace: 500ms, minInterval: 0s }
                defaults: { directory: "%s", onInterrupt: repeat }
                indexers:
                  %s: { command: [sleep, "300"] }
                  %s: { command: [sh, -c, "mkdir alone && sleep 0.1 && rmdir alone"], whenBusy: queue }
                """.formatted(
                        uris.stream().map(uri -> "\"" + uri + "\"").collect(Collectors.joining(", ")),
                        TTL_MILLIS,
                        site.folder(),
                        LONG,
                        SHORT);
    }

    private JsonObject wonOnceServersVote() throws Exception {
        narrator.act("Three independent Redis servers: the node that locks two of them runs the job");
        trigger(LONG, "first");
        JsonObject won = events.next("lock-won");
        eventually("its work is under way", () -> !ProcessFinder.of(runId(won)).isEmpty());
        return won;
    }

    private JsonObject aNodeIsPaused(JsonObject won) throws Exception {
        narrator.act("Objection: a paused process continues after its lock expires. The guard kills the job first");
        NodeProcess node = site.node(won.getString("node"));
        Signal.send("STOP", node.process().pid());
        long stopped = System.nanoTime();
        narrator.say("kill -STOP " + node.process().pid() + " (" + node.name() + ")");
        eventually(
                "all processes of the run have exited",
                () -> ProcessFinder.of(runId(won)).isEmpty());
        check(owner(won).equals(first.quietly("GET", KEY)), "the job stops before its lock expires");
        narrator.say("%d ms later the job has been killed, and the lock still has %s ms left"
                .formatted(millisSince(stopped), first.quietly("PTTL", KEY)));
        JsonObject next = events.next("lock-won");
        check("takeover".equals(next.getString("reason")), "another node repeats the run");
        Signal.send("CONT", node.process().pid());
        narrator.say("kill -CONT " + node.process().pid() + ": " + node.name() + " finds its lock lost");
        events.next("lock-lost");
        return next;
    }

    private void aWriteComesLate(JsonObject before, JsonObject now) throws Exception {
        narrator.act("Objection: a write can arrive after the lock expires. Storage that checks the fence rejects it");
        String old = before.getValue("fence").toString();
        String fresh = now.getValue("fence").toString();
        write("the current lock holder", fresh, "20.00", "written");
        write("a late write from the previous run", old, "10.00", "refused");
        narrator.say("without that check, the late write corrupts the data:");
        first.show("HSET", "unchecked", "price", "20.00");
        first.show("HSET", "unchecked", "price", "10.00");
        first.show("HGET", "unchecked", "price");
    }

    private void write(String who, String fence, String price, String expected) throws IOException {
        String answer = first.quietly("EVAL", CHECKED, "1", "storage", fence, price);
        narrator.say("%s, INDEXER_FENCE=%s, price %s: %s".formatted(who, fence, price, answer));
        check(expected.equals(answer), "that write is " + expected);
    }

    private void aClockJumps(JsonObject won) throws Exception {
        narrator.act("Objection: a server's clock can jump. Only that server's vote is lost");
        narrator.say("a jump of one hour has this effect on the lock:");
        first.show("PEXPIRE", KEY, "0");
        stillExcluded(won, "jump");
        eventually("the heartbeat restores the lock", () -> owner(won).equals(first.quietly("GET", KEY)));
        narrator.say("the next heartbeat has restored the lock on that server");
    }

    private void aServerForgets(JsonObject won) throws Exception {
        narrator.act("Objection: a server can restart without its data. It has no vote for one TTL");
        RedisProcess server = servers.get(1);
        server.kill();
        server.start();
        narrator.say("the second server has restarted without its data");
        stillExcluded(won, "empty");
        eventually("the heartbeat restores the lock", () -> owner(won).equals(server.command("GET", KEY)));
        narrator.say("the next heartbeat has restored the lock on that server");
    }

    private void stillExcluded(JsonObject won, String id) throws Exception {
        trigger(LONG, id);
        for (int i = 0; i < site.nodes().size(); i++) {
            JsonObject skipped = skipped(id);
            check("held".equals(skipped.getString("reason")), "the lock is held as before");
        }
        check(!ProcessFinder.of(runId(won)).isEmpty(), "the run continues");
    }

    private JsonObject skipped(String id) throws InterruptedException {
        JsonObject skipped = events.next("skipped");
        while (!id.equals(skipped.getString("triggerId"))) {
            skipped = events.next("skipped");
        }
        return skipped;
    }

    private void answersAreLost() throws Exception {
        narrator.act("Objection: a reply can be lost. Runs still never overlap");
        Random random = new Random();
        for (int i = 0; i < LOST_ANSWERS; i++) {
            trigger(SHORT, "lost-" + i);
            LockSupport.parkNanos(random.nextInt(3_000_000));
            proxies.forEach(FaultProxy::dropReplies);
            JsonObject released = events.next("released");
            while (!SHORT.equals(released.getString("indexer"))) {
                released = events.next("released");
            }
            check("succeeded".equals(released.getString("outcome")), "no runs overlapped");
            proxies.forEach(FaultProxy::reset);
            eventually("web1 has its connections again", () -> {
                site.node("web1").awaitReady();
                return true;
            });
        }
        narrator.say(LOST_ANSWERS
                + " times web1 was disconnected during a race: no runs overlapped and no trigger was lost");
    }

    private void theMajorityIsLost(JsonObject won) throws Exception {
        narrator.act("The majority is lost: the job is killed before its lease expires");
        long killed = System.nanoTime();
        servers.get(1).kill();
        servers.get(2).kill();
        eventually(
                "all processes of the run have exited",
                () -> ProcessFinder.of(runId(won)).isEmpty());
        long took = millisSince(killed);
        narrator.say("%d ms later the job has been killed; its lease was valid for at most %d ms"
                .formatted(took, TTL_MILLIS));
        check(took < TTL_MILLIS, "the work ends within the lease");
        trigger(LONG, "few");
        check("unavailable".equals(skipped("few").getString("reason")), "nothing starts without a majority");
    }

    private void trigger(String indexer, String id) throws IOException {
        first.show(
                "PUBLISH",
                "indexer:trigger",
                new JsonObject().put("indexer", indexer).put("id", id).encode());
    }

    private static long millisSince(long moment) {
        return Duration.ofNanos(System.nanoTime() - moment).toMillis();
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
