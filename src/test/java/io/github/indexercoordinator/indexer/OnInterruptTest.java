package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.lock.AbandonedRun;
import io.github.indexercoordinator.lock.AtMostOnce;
import io.github.indexercoordinator.testing.ObservedFleet;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.github.indexercoordinator.trigger.Trigger;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OnInterruptTest {
    private static final String JOBS = "indexers: { a: { onInterrupt: fail, retries: [1s], whenBusy: queue } }";

    private final VirtualFleet fleet;

    OnInterruptTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
    }

    @Test
    void nodeWithAnOlderConfigurationDoesNotRepeatACrashedRun() throws Exception {
        fleet.start(JOBS, "web1");
        fleet.trigger("web1", "a", "t1");
        fleet.start("indexers: { a: { onInterrupt: repeat } }", "web2");
        fleet.kill("web1");
        fleet.advanceSeconds(300);

        assertThat(fleet.runs()).containsExactly("a@web1#1");
        assertThat(AtMostOnce.lastFailureWasAbandoned(fleet.ledger("a"))).isTrue();
        assertThat(fleet.published("skipped", "reason")).containsExactly("given-up");
        assertThat(fleet.trigger("web2", "a", "t1")).isEqualTo("skipped duplicate");
    }

    @Test
    void stoppedAtMostOnceRunIsNeitherHandedOffNorRetried() throws Exception {
        fleet.start(JOBS, "web1", "web2");
        fleet.trigger("web1", "a", "t1");
        fleet.job("web1", "a").interrupt();
        fleet.exit(0, 143);
        fleet.advanceSeconds(300);

        assertThat(fleet.runs()).containsExactly("a@web1#1");
        assertThat(fleet.published("released", "abandoned")).containsExactly("true");
        assertThat(AtMostOnce.lastFailureWasAbandoned(fleet.ledger("a"))).isTrue();
    }

    @Test
    void runThatIsStoppedBeforeItsCommandStartsIsNotAbandoned() throws Exception {
        fleet.start(JOBS, "web1", "web2");
        JobWorker job = fleet.job("web1", "a");

        job.trigger(new Trigger("a", Optional.of("t1"), "test"), granted -> job.interrupt());
        fleet.advanceSeconds(300);

        assertThat(fleet.published("released", "outcome")).containsExactly("interrupted");
        assertThat(fleet.runs()).hasSize(1);
        assertThat(AtMostOnce.lastFailureWasAbandoned(fleet.ledger("a"))).isFalse();
    }

    @Test
    void runWhoseCommandNeverStartedRunsAlthoughADifferentNodeHasAbandonedIt() throws Exception {
        abandonBeforeTheCommandStarts();

        fleet.reconnect("web1");
        fleet.advanceSeconds(300);

        assertThat(fleet.runs()).hasSize(1);
        fleet.exit(0, 0);
        fleet.advanceSeconds(300);
        assertThat(fleet.runs()).hasSize(1);
        assertThat(fleet.published("lock-won", "triggerId")).containsExactly("t1", "t1");
        assertThat(AbandonedRun.newest(fleet.ledger("a"))).isEmpty();
    }

    @Test
    void cancelledRunWhoseCommandNeverStartedDoesNotRun() throws Exception {
        abandonBeforeTheCommandStarts();
        assertThat(fleet.operations().dropPending("a", "ops").succeeded()).isTrue();

        fleet.reconnect("web1");
        fleet.advanceSeconds(300);

        assertThat(fleet.runs()).isEmpty();
    }

    @Test
    void runWhoseCommandNeverStartedDoesNotFollowTheRunThatReplacedIt() throws Exception {
        abandonBeforeTheCommandStarts();
        fleet.trigger("web2", "a", "t2");
        fleet.exit(0, 0);

        fleet.reconnect("web1");
        fleet.advanceSeconds(300);

        assertThat(fleet.runs()).containsExactly("a@web2#1");
    }

    private void abandonBeforeTheCommandStarts() throws Exception {
        fleet.start(JOBS, "web1", "web2");
        JobWorker job = fleet.job("web1", "a");
        job.trigger(new Trigger("a", Optional.of("t1"), "test"), granted -> {
            fleet.cutOff("web1");
            job.interrupt();
        });
        fleet.advanceSeconds(150);
        assertThat(fleet.runs()).isEmpty();
        assertThat(AtMostOnce.lastFailureWasAbandoned(fleet.ledger("a"))).isTrue();
    }

    @Test
    void crashRepeatsNothingByDefault() throws Exception {
        fleet.start("jobs: { newsletter: {}, catalog_product_price: {} }", "web1", "web2");
        fleet.trigger("web1", "newsletter", "t1");
        fleet.trigger("web1", "catalog_product_price", "t2");
        fleet.kill("web1");
        fleet.advanceSeconds(300);

        assertThat(fleet.runs())
                .containsExactly("newsletter@web1#1", "catalog_product_price@web1#1", "catalog_product_price@web2#2");
        assertThat(AtMostOnce.lastFailureWasAbandoned(fleet.ledger("newsletter")))
                .isTrue();
    }

    @Test
    void triggerThatDiscoversTheCrashRunsNormally() throws Exception {
        fleet.start(JOBS, "web1");
        fleet.trigger("web1", "a", "t1");
        fleet.kill("web1");
        fleet.advanceSeconds(300);
        fleet.start(JOBS, "web2");

        assertThat(fleet.trigger("web2", "a", "t2")).isEqualTo("lock-won trigger");
        assertThat(fleet.runs()).containsExactly("a@web1#1", "a@web2#1");
    }

    @Test
    void triggerQueuedBehindTheCrashedRunStillRuns() throws Exception {
        fleet.start(JOBS, "web1", "web2");
        fleet.trigger("web1", "a", "t1");
        fleet.advanceSeconds(1);
        fleet.trigger("web2", "a", "t2");
        fleet.kill("web1");
        fleet.advanceSeconds(65);
        fleet.exit(1, 0);

        assertThat(fleet.published("lock-won", "triggerId")).containsExactly("t1", "t2");
        assertThat(AtMostOnce.lastFailureWasAbandoned(fleet.ledger("a"))).isFalse();
    }

    @Test
    void dataLossDoesNotMakeALiveRunLookInterrupted() throws Exception {
        fleet.start(JOBS, "web1", "web2");
        fleet.trigger("web1", "a", "t1");
        fleet.advanceSeconds(65);
        fleet.store().forget();

        assertThat(fleet.trigger("web2", "a", "t2")).isEqualTo("queued recovery");
        fleet.advanceSeconds(120);
        assertThat(fleet.runs()).containsExactly("a@web1#1");
        assertThat(AtMostOnce.lastFailureWasAbandoned(fleet.ledger("a"))).isFalse();
        fleet.exit(0, 0);
        fleet.advanceSeconds(5);
        assertThat(fleet.published("lock-won", "triggerId")).containsExactly("t1", "t2");
    }

    @Test
    void runThatDiedWithTheStoresDataIsStillAbandoned() throws Exception {
        fleet.start(JOBS, "web1", "web2");
        fleet.trigger("web1", "a", "t1");
        fleet.advanceSeconds(65);
        fleet.kill("web1");
        fleet.store().forget();
        fleet.advanceSeconds(300);

        assertThat(fleet.runs()).containsExactly("a@web1#1");
        assertThat(AtMostOnce.lastFailureWasAbandoned(fleet.ledger("a"))).isTrue();
    }

    @Test
    void crashIsReportedWhileADeploymentHoldsTheExpiredLock() throws Exception {
        ObservedFleet shop = deploymentAfterCrash();
        fleet.advanceSeconds(300);

        assertThat(shop.messages()).containsExactly("opened interrupted a");
    }

    @Test
    @Tag("gate")
    void cancelDoesNotHideACrashThatNoNodeHasNoticed() throws Exception {
        ObservedFleet shop = deploymentAfterCrash();
        shop.cancel("a");
        fleet.advanceSeconds(300);

        assertThat(shop.messages()).containsExactly("opened interrupted a");
    }

    /** No node is left to notice the expiry before the deployment takes the lock. A new node starts afterwards. */
    private ObservedFleet deploymentAfterCrash() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOBS);
        fleet.trigger("web1", "a", "t1");
        fleet.kill("web1");
        fleet.kill("web2");
        fleet.advanceSeconds(65);
        assertThat(shop.exec("--all").hasStarted()).isTrue();
        fleet.start(JOBS, "web2");
        return shop;
    }
}
