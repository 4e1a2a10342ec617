package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.EventFeed;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.NotificationSink;
import io.github.indexercoordinator.testing.RespConnection;
import io.github.indexercoordinator.testing.Site;
import io.github.indexercoordinator.testing.StandInMagento;
import io.github.indexercoordinator.testing.StandInShop;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the README's Magento example on three servers. Only the addresses and the PHP program differ. */
@Tag("slow")
// The README's file keeps the default timeout of one second, which a command exceeds on an overloaded host.
@Tag("quiet")
final class ReadmeMagentoIT {
    private static final String PRICE = "catalog_product_price";
    private static final String NAMESPACE = "production:";
    private static final String[] SERVERS = {"web1", "web2", "web3"};

    private static String configuration() throws Exception {
        String readme = Files.readString(Path.of("README.md"));
        String block = readme.substring(readme.indexOf("<!-- cluster.yaml"));
        int begin = block.indexOf("```yaml\n") + "```yaml\n".length();
        return block.substring(begin, block.indexOf("```", begin));
    }

    @Test
    void readmeClusterRunsAnIndexerAndIndexCronOnOneServerEach() throws Exception {
        try (Site site = new Site("ten-minutes");
                NotificationSink sink = new NotificationSink()) {
            site.startRedis();
            StandInShop shop = StandInShop.open(
                    MariadbProcess.shared(), "ten", "m2_", site.redis().port());
            for (String server : SERVERS) {
                StandInMagento magento = shop.deploy(site.folder().resolve(server + "-shop"));
                magento.setBuildSeconds(0.2);
            }
            shop.execute("UPDATE @PREFIX@indexer_state SET status = 'invalid' WHERE indexer_id = 'customer_grid'");
            String written = configuration() + "indexers: { index_cron: { command: [bin/php, update-views.php] } }\n";
            site.startNodes(
                    server -> written.replace(
                                    "redis://redis.internal:6379/5",
                                    site.redis().uri())
                            .replace("smtps://USER:PASSWORD@mail.example.com", sink.smtpUri())
                            .replace(
                                    "/var/www/html",
                                    site.folder().resolve(server + "-shop").toString()),
                    SERVERS);
            try (RespConnection redis = new RespConnection(site.redis().port());
                    EventFeed events =
                            new EventFeed(new RespConnection(site.redis().port()), NAMESPACE, event -> {})) {
                cronGroup(shop, redis);
                indexer(shop, redis, events);
                status(site);
                forgottenCrontab(shop, site);
            }
        }
    }

    private static void status(Site site) throws Exception {
        String file = site.folder().resolve("web1.yaml").toString();
        try (CoordinatorProcess status = CoordinatorProcess.start(site.folder(), "-c", file, "status")) {
            assertEquals(0, status.exitCode(), status::err);
            assertTrue(
                    status.out()
                            .contains("catalog_product_price: reindexes catalogsearch_fulltext too; 0 changes behind"),
                    status::out);
        }
    }

    private static void forgottenCrontab(StandInShop shop, Site site) throws Exception {
        String file = site.folder().resolve("web1.yaml").toString();
        String warning = "Magento's cron still runs the index group";
        try (CoordinatorProcess doctor = CoordinatorProcess.start(site.folder(), "-c", file, "doctor")) {
            assertEquals(0, doctor.exitCode(), doctor::out);
            assertFalse(doctor.out().contains(warning), doctor::out);
        }
        shop.execute("INSERT INTO @PREFIX@cron_schedule (job_code, status, executed_at)"
                + " VALUES ('indexer_update_all_views', 'success', NOW())");
        try (CoordinatorProcess doctor = CoordinatorProcess.start(site.folder(), "-c", file, "doctor")) {
            assertEquals(0, doctor.exitCode(), doctor::out);
            assertTrue(doctor.out().contains(warning), doctor::out);
            assertTrue(doctor.out().contains("&& bin/magento cron:run --group=default"), doctor::out);
        }
    }

    private static void cronGroup(StandInShop shop, RespConnection redis) throws Exception {
        shop.execute("UPDATE @PREFIX@catalog_product_entity SET price = 5 WHERE entity_id = 7");
        assertEquals(3L, redis.command("PUBLISH", NAMESPACE + "indexer:trigger", "index_cron"));
        eventually(
                "it has built what was invalid",
                () -> shop.state("customer_grid").equals("valid"));
        eventually(
                "it has brought the view up to date",
                () -> shop.query("SELECT version_id FROM @PREFIX@mview_state WHERE view_id = '" + PRICE + "'")
                        .equals(List.of("1")));
        assertEquals(1, shop.builds("customer_grid"));
        assertEquals(List.of(), shop.faults());
    }

    private static void indexer(StandInShop shop, RespConnection redis, EventFeed events) throws Exception {
        JsonObject trigger = new JsonObject().put("indexer", PRICE).put("id", "release-42");
        assertEquals(3L, redis.command("PUBLISH", NAMESPACE + "indexer:trigger", trigger.encode()));
        JsonObject released = events.next("released");
        while (!PRICE.equals(released.getString("indexer"))) {
            released = events.next("released");
        }
        assertEquals("succeeded", released.getString("outcome"), released::encode);
        assertEquals("[\"redis\",\"mysql\"]", released.getJsonArray("stores").encode());
        assertEquals(1, shop.builds(PRICE));
        assertTrue(shop.faults().isEmpty(), shop.faults()::toString);
    }
}
