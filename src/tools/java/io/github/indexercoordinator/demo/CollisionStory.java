package io.github.indexercoordinator.demo;

import io.github.indexercoordinator.testing.StandInMagento;
import io.github.indexercoordinator.testing.StandInShop;
import java.util.List;

/** The part of the demo without a coordinator, in which cron starts the same reindex on two servers at once. */
final class CollisionStory {
    private static final String PRICE = "catalog_product_price";

    private final StandInShop shop;
    private final StandInMagento web1;
    private final StandInMagento web2;
    private final Narrator narrator;

    CollisionStory(StandInShop shop, StandInMagento web1, StandInMagento web2, Narrator narrator) {
        this.shop = shop;
        this.web1 = web1;
        this.web2 = web2;
        this.narrator = narrator;
    }

    void play() throws Exception {
        deadlock();
        overwrittenSwap();
    }

    private void deadlock() throws Exception {
        narrator.act("Without the coordinator: two cron jobs reindex in the same minute and deadlock");
        web1.setBuildSeconds(2);
        web2.setBuildSeconds(2);
        StandInMagento.Call one = startReindex("web1", web1, "emptied");
        StandInMagento.Call other = startReindex("web2", web2, "emptied");
        both(one, other, "checked");
        narrator.say("both checked for a running reindex and found none");
        both(one, other, "emptied");
        int failures = ended("web1", one) + ended("web2", other);
        check(failures > 0, "one of the two fails, or both");
        check((one.output() + other.output()).contains("1213 Deadlock"), "it fails with a deadlock");
        check(shop.builds(PRICE) == 2, "the work is done twice");
        narrator.say("the same work was done twice; the indexer's state is now: " + shop.state(PRICE));
    }

    private void overwrittenSwap() throws Exception {
        narrator.act("The same, a moment apart: one run swaps in the table that the other has just emptied");
        web1.setBuildSeconds(0.1);
        web2.setBuildSeconds(0.1);
        StandInMagento.Call one = startReindex("web1", web1, "filled");
        StandInMagento.Call other = startReindex("web2", web2, "emptied");
        one.awaitStep("checked");
        other.awaitStep("checked");
        one.resume("checked");
        one.awaitStep("filled");
        other.resume("checked");
        other.awaitStep("emptied");
        one.resume("filled");
        check(ended("web1", one) == 0, "it reports success");
        List<String> faults = shop.faults();
        narrator.redis("mysql> SELECT fault FROM standin_fault");
        narrator.redis(String.join("\n", faults));
        check(faults.contains("200 products are missing from the price index"), "the shop has no prices any more");
        other.resume("emptied");
        check(ended("web2", other) == 0, "it reports success");
    }

    private StandInMagento.Call startReindex(String server, StandInMagento magento, String heldAt) throws Exception {
        narrator.redis(server + "$ bin/magento indexer:reindex " + PRICE);
        return magento.startHeldAt(List.of("checked", heldAt), "indexer:reindex", PRICE);
    }

    private static void both(StandInMagento.Call one, StandInMagento.Call other, String step) throws Exception {
        one.awaitStep(step);
        other.awaitStep(step);
        one.resume(step);
        other.resume(step);
    }

    private int ended(String server, StandInMagento.Call call) throws Exception {
        int code = call.exitCode();
        narrator.say(server + " exits with code " + code);
        narrator.redis(call.output());
        return code;
    }

    private static void check(boolean condition, String what) {
        if (!condition) {
            throw new AssertionError("expectation not met: " + what);
        }
    }
}
