package io.github.indexercoordinator.magento;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.PhpRun;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rebuild of a triggered run succeeds only after it has built the index and its dependents itself. */
@Tag("slow")
final class RequestedRebuildIT extends ManualReindexFixture {
    private PhpRun request(String index) {
        return start(PhpScript.REINDEX_INVALID, RULE, STOCK, PRICE, SEARCH, "--rebuild=" + index);
    }

    @Test
    void validIndexIsRebuiltWithItsSharedIndexOnceAndBeforeItsDependents() throws Exception {
        shop.set("shared-rules", "on");

        finish(0, request(RULE));

        assertThat(shop.rebuilds()).containsExactly(ours(RULE), ours(PRICE), ours(SEARCH));
        assertSettled();
    }

    @ParameterizedTest
    @ValueSource(strings = {"on", ""})
    void manualRebuildThatBeganEarlierIsAwaitedAndDoesNotCount(String applicationLock) throws Exception {
        shop.set("application-lock", applicationLock);
        shop.set("time", "1900000000");
        Paused manual = manualAt(PRICE, PRICE);

        PhpRun php = request(PRICE);
        awaitNextPassOfTheWait();
        assertThat(statuses()).containsOnly("valid", "working");
        resume(manual);

        assertThat(finish(0, php)).contains("waiting for another process, which is rebuilding " + PRICE);
        assertThat(shop.rebuilds()).containsExactly(manual(PRICE), ours(PRICE), ours(SEARCH));
        assertThat(laterRebuilds()).isEmpty();
    }

    /** Advances the shop's clock until a waiting pass has ended. The first process is the manual command. */
    private void awaitNextPassOfTheWait() throws Exception {
        AtomicLong now = new AtomicLong(1_900_000_000);
        eventually("a second pass waits", () -> {
            shop.set("time", Long.toString(now.addAndGet(10)));
            return passes().size() > 2;
        });
    }

    @Test
    void longWaitLeavesTheIndexesInvalidForALaterRun() throws Exception {
        shop.set("application-lock", "on");
        shop.set("time", "1900000000");
        Paused manual = manualAt(PRICE, PRICE);
        PhpRun php = request(PRICE);
        awaitNextPassOfTheWait();

        AtomicLong now = new AtomicLong(1_900_010_000);
        eventually("the run gives up its turn", () -> {
            shop.set("time", Long.toString(now.addAndGet(10)));
            return shop.database().state(SEARCH).equals("invalid");
        });
        assertThat(finish(0, php)).contains("left for a later run");
        resume(manual);

        assertThat(laterRebuilds()).containsExactly(ours(PRICE), ours(SEARCH));
    }

    @Test
    void cronsRebuildIsAwaitedBeforeAnythingIsInvalidated() throws Exception {
        MysqlProbe cron = openSession();
        cron.query("SELECT GET_LOCK(CONCAT(DATABASE(), '|CRON_', MD5('index_indexer_reindex_all_invalid')), 0)");
        PhpRun php = request(PRICE);
        eventually("a second pass waits", () -> passes().size() > 1);
        assertThat(statuses()).containsOnly("valid");

        cron.query("SELECT RELEASE_ALL_LOCKS()");

        assertThat(finish(0, php)).contains("waiting for Magento's cron");
        assertThat(shop.rebuilds()).containsExactly(ours(PRICE), ours(SEARCH));
    }

    @Test
    void dependentThatWasBuiltManuallyMeanwhileIsBuiltAgain() throws Exception {
        Paused ours = pauseAt("rebuild-" + PRICE, () -> request(PRICE));
        finish(0, reindexManually(SEARCH));
        resume(ours);

        assertThat(shop.rebuilds()).containsExactly(manual(SEARCH), ours(PRICE), ours(SEARCH));
        assertSettled();
    }

    @Test
    void overlapIsRepairedBeforeTheRunSucceeds() throws Exception {
        Paused ours = pauseAt("rebuild-" + SEARCH, () -> request(SEARCH));
        finish(0, reindexManually(PRICE));
        resume(ours);

        assertThat(shop.rebuilds()).containsExactly(manual(PRICE), ours(SEARCH), ours(SEARCH));
        assertSettled();
    }

    @Test
    void requestThatCannotCompleteFailsAndInvalidatesNothing() throws Exception {
        assertThat(finish(1, request("missing"))).contains("missing: error: Magento has no such indexer");

        shop.setStatus(SEARCH, "suspended");
        assertThat(finish(1, request(SEARCH))).contains(SEARCH + ": error: suspended");

        sql("UPDATE m2_indexer_state SET status = 'working', updated = '2020-01-01' WHERE status = 'suspended'");
        assertThat(finish(1, request(PRICE))).contains(SEARCH + ": error: the index is locked");

        assertThat(shop.database().state(PRICE)).isEqualTo("valid");
        assertThat(shop.rebuilds()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {PRICE, "*"})
    void suspendedIndexThatWasNotNamedIsRebuiltOnceItIsResumed(String requested) throws Exception {
        shop.setStatus(SEARCH, "suspended");

        assertThat(finish(0, request(requested))).contains(SEARCH + ": will be invalidated once it is resumed");
        assertThat(shop.rebuilds()).contains(ours(PRICE)).doesNotContain(ours(SEARCH));

        shop.setStatus(SEARCH, "valid");
        assertThat(laterRebuilds()).containsExactly(ours(SEARCH));
    }

    @Test
    void suspendingOneIndexerSuspendsTheIndexThatItShares() throws Exception {
        shop.set("shared-rules", "on");
        shop.setStatus(SHARED_RULE_INDEXER, "suspended");

        assertThat(finish(1, request(RULE))).contains(SHARED_RULE_INDEXER + ": error: suspended");
        assertThat(shop.rebuilds()).isEmpty();

        finish(0, request("*"));
        assertThat(shop.rebuilds()).contains(ours(PRICE)).doesNotContain(ours(RULE), ours(SHARED_RULE_INDEXER));

        shop.setStatus(SHARED_RULE_INDEXER, "valid");
        assertThat(laterRebuilds()).containsExactly(ours(RULE));
    }

    @Test
    void invalidationThatIsNotStoredIsNoSuccess() throws Exception {
        sql("CREATE TRIGGER m2_stay_valid BEFORE UPDATE ON m2_indexer_state FOR EACH ROW SET NEW.status = 'valid'");

        finish(1, request(SEARCH));

        assertThat(shop.rebuilds()).isEmpty();
    }

    @Test
    void indexThatIsInvalidatedDuringEachRebuildFailsTheRunInTheEnd() throws Exception {
        shop.set("invalidated-" + SEARCH, "on");

        assertThat(finish(1, request(SEARCH))).contains("keeps invalidating");
        assertThat(shop.rebuilds()).hasSize(5);
    }

    @Test
    void failedRebuildLeavesItsDependentsForTheNextRun() throws Exception {
        shop.set("fault-rebuild-" + PRICE, "throw");

        finish(1, request(PRICE));

        assertThat(shop.rebuilds()).isEmpty();
        assertThat(laterRebuilds()).containsExactly(ours(PRICE), ours(SEARCH));
    }
}
