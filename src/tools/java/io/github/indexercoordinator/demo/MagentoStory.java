package io.github.indexercoordinator.demo;

import static io.github.indexercoordinator.testing.Eventually.eventually;

import io.github.indexercoordinator.testing.EventFeed;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.Site;
import io.github.indexercoordinator.testing.StandInMagento;
import io.github.indexercoordinator.testing.StandInShop;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The Magento demo of a shop on three servers. It shows collisions without the coordinator, clean runs with it, and the
 * repair of a killed run.
 */
final class MagentoStory {
    private static final String PRICE = "catalog_product_price";
    private static final String[] SERVERS = {"web1", "web2", "web3"};
    private static final int ROUNDS = 3;

    private final Site site;
    private final MariadbProcess mariadb;
    private final Narrator narrator;
    private final EventFeed events;
    private final RedisShell redis;
    private final StandInShop shop;
    private final Map<String, StandInMagento> servers = new LinkedHashMap<>();

    MagentoStory(Site site, MariadbProcess mariadb, Narrator narrator, EventFeed events, RedisShell redis)
            throws Exception {
        this.site = site;
        this.mariadb = mariadb;
        this.narrator = narrator;
        this.events = events;
        this.redis = redis;
        shop = StandInShop.open(mariadb, "magento", "", site.redis().port());
        for (String server : SERVERS) {
            servers.put(server, shop.deploy(site.folder().resolve(server + "-shop")));
        }
    }

    void play() throws Exception {
        new CollisionStory(shop, server("web1"), server("web2"), narrator).play();
        startNodes();
        for (int round = 1; round <= ROUNDS; round++) {
            coordinatedRound(round);
        }
        killedAndRepaired();
    }

    private void startNodes() throws Exception {
        shop.execute("DELETE FROM standin_build");
        narrator.act("The same shop with the coordinator: a node on each server");
        site.startNodes(this::settings, SERVERS);
        narrator.say("web1, web2 and web3 are ready");
    }

    private String settings(String server) {
        return """
                redis: { waitAfterStart: false, uris: ["%s"], commandTimeout: 500ms }
                mysql: { uri: "%s", commandTimeout: 1s }
                magento: { root: "%s" }
                lock: { ttl: 6s, heartbeat: 1s, killGrace: 1s, minInterval: 1s }
                indexers:
                  %s: { group: catalog, env: { STANDIN_HOST: %s } }
                  catalogsearch_fulltext: { group: catalog }
                """.formatted(
                site.redis().uri(), mariadb.uri("magento"), server(server).root(), PRICE, server);
    }

    private StandInMagento server(String name) {
        return Objects.requireNonNull(servers.get(name), name);
    }

    private void coordinatedRound(int round) throws Exception {
        narrator.act("Round " + round + ": two cron jobs trigger in the same minute, and one node reindexes");
        shop.execute("UPDATE catalog_product_entity SET price = price + 1");
        int built = shop.builds(PRICE);
        for (int cron = 1; cron <= 2; cron++) {
            trigger("round-" + round);
        }
        events.next("lock-won");
        check("succeeded".equals(events.next("released").getString("outcome")), "the run succeeds");
        for (int other = 0; other < 2 * SERVERS.length - 1; other++) {
            events.next("skipped");
        }
        check(shop.builds(PRICE) == built + 1, "the index is built once");
        verifyIndex();
    }

    private void trigger(String id) throws Exception {
        JsonObject trigger = new JsonObject().put("indexer", PRICE).put("id", id);
        redis.show("PUBLISH", "indexer:trigger", trigger.encode());
    }

    private void verifyIndex() throws Exception {
        List<String> faults = shop.faults();
        check(faults.isEmpty(), "the index is correct: " + faults);
        check(shop.state(PRICE).equals("valid"), "its state is valid");
        narrator.say("index verified: each product appears once, from one build, with the correct price");
    }

    private void killedAndRepaired() throws Exception {
        narrator.act("A node is killed during a reindex: the reindex stops, and Magento still marks it as working");
        for (StandInMagento server : servers.values()) {
            server.setBuildSeconds(2);
        }
        // The trigger needs an id. Without one, it would count as a duplicate so soon after the last round.
        trigger("nightly");
        JsonObject won = events.next("lock-won");
        eventually("the build is under way", () -> shop.state(PRICE).equals("working"));
        String node = won.getString("node");
        site.node(node).process().destroyForcibly();
        narrator.say("kill -9 of " + node);
        magento("web1", "indexer:status", PRICE);
        narrator.act("Another node takes over: it resets the stale state and reindexes");
        JsonObject takeover = events.next("lock-won");
        check("takeover".equals(takeover.getString("reason")), "the run is a takeover");
        JsonObject released = events.next("released");
        check("succeeded".equals(released.getString("outcome")), "it succeeds");
        check(
                released.getJsonArray("repaired") != null
                        && released.getJsonArray("repaired").contains(PRICE),
                "it has repaired the index: " + released);
        narrator.say("repaired: " + released.getJsonArray("repaired"));
        verifyIndex();
        magento("web1", "indexer:status", PRICE);
    }

    private void magento(String server, String... arguments) throws Exception {
        StandInMagento.Call call = server(server).start(arguments);
        narrator.redis(server + "$ bin/magento " + String.join(" ", arguments));
        check(call.exitCode() == 0, "it answers");
        narrator.redis(call.output());
    }

    private static void check(boolean condition, String what) {
        if (!condition) {
            throw new AssertionError("expectation not met: " + what);
        }
    }
}
