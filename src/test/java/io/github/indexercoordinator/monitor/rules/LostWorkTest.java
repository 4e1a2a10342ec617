package io.github.indexercoordinator.monitor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.indexer.UnexpectedOutput;
import io.github.indexercoordinator.lock.KilledChildren;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.RestoredLedger;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.testing.ObservedFleet;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that interrupted runs, and work whose record a lock store has lost, are either completed later or reported. */
@Tag("gate")
final class LostWorkTest {
    private final VirtualFleet fleet;

    LostWorkTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
    }

    @Test
    void eachAbandonedRunIsNotifiedAlthoughTheNextRunSucceeds() throws Exception {
        String jobs = "indexers: { a: { onInterrupt: fail, whenBusy: queue } }";
        ObservedFleet shop = new ObservedFleet(fleet, jobs);
        for (int round = 0; round < 2; round++) {
            fleet.trigger("web2", "a", "newsletter" + round);
            fleet.advanceSeconds(1);
            fleet.trigger("web1", "a", "next" + round);
            fleet.job("web2", "a").interrupt();
            fleet.command(2 * round).ended(143);
            fleet.start(jobs, "web2");
            fleet.advanceSeconds(3);
            fleet.exit(2 * round + 1, 0);
            fleet.advanceSeconds(120);
        }

        assertThat(shop.messages()).containsExactly("opened interrupted a", "opened interrupted a");
    }

    @Test
    void killedChildrenAreReportedAlthoughTheNextRunIsClean() throws Exception {
        assertEventOutlastsProblem(
                "killed-children",
                ledger -> KilledChildren.record(ledger, ledger.last(), List.of("sleep")),
                ledger -> KilledChildren.clear(ledger, ledger.last()));
    }

    @Test
    void unexpectedOutputIsReportedAlthoughTheNextRunHasNoOutput() throws Exception {
        assertEventOutlastsProblem(
                "unexpected-output",
                ledger -> UnexpectedOutput.update(ledger, ledger.last(), Optional.of("3 rows skipped")),
                ledger -> UnexpectedOutput.update(ledger, ledger.last(), Optional.empty()));
    }

    private static void assertEventOutlastsProblem(String kind, UnaryOperator<Ledger> open, UnaryOperator<Ledger> clear)
            throws Exception {
        SnapshotBuilder snapshot = new SnapshotBuilder("warnOnOutput: true");
        snapshot.ran("web1", "cli", "succeeded", Duration.ofMinutes(2));
        snapshot.ledgerChange = open;
        assertThat(snapshot.problems()).isEqualTo(kind + " price");

        Ledger opened = snapshot.build().jobs().get(0).lock().ledger();
        snapshot.ran("web1", "cli", "succeeded", Duration.ofMinutes(1));
        snapshot.ledgerChange = ledger -> clear.apply(ledger.merge(opened));
        assertThat(snapshot.problems()).isEmpty();
        assertThat(snapshot.report().occurrences()).map(Problem::kind).containsExactly(kind);
    }

    @Test
    void pendingRunOfACopiedDatabaseIsReported() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: {}, copy: {} }");
        fleet.trigger("web1", "a", "t1");
        String restored = RestoredLedger.neutralize(fleet.store().ledger("a"), "production");

        fleet.store().setLedger("copy", new JsonObject(restored));
        fleet.advanceSeconds(60);

        assertThat(shop.messages()).containsExactly("opened restored-run copy");
    }

    @Test
    void runThatKeepsBeingInterruptedIsReported() throws Exception {
        String jobs = "indexers: { a: { onInterrupt: repeat } }";
        ObservedFleet shop = new ObservedFleet(fleet, jobs);
        fleet.trigger("web1", "a", "t1");
        for (int run = 0; run < 3; run++) {
            assertThat(shop.messages()).isEmpty();
            String node = fleet.runs().get(run).substring(2, 6);
            var unused = fleet.job(node, "a").drain();
            fleet.job(node, "a").interrupt();
            fleet.command(run).ended(143);
            fleet.start(jobs, node);
            fleet.advanceSeconds(60);
        }
        assertThat(shop.messages()).containsExactly("opened interrupted a");
        assertThat(shop.summaries()).containsExactly("a was interrupted 3 times in a row, and has still not finished");

        fleet.exit(3, 0);
        fleet.advanceSeconds(60);
        assertThat(shop.problems()).isEmpty();
    }

    @Test
    void retryThatTheStoreLostStillRunsOnce() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { retries: [15s] } }");
        fleet.trigger("web1", "a", "t1");
        fleet.exit(0, 1);
        fleet.advanceSeconds(5);

        fleet.store().forget();
        fleet.advanceSeconds(200);
        fleet.exit(1, 1);
        fleet.advanceSeconds(200);

        assertThat(fleet.runs()).hasSize(2);
        assertThat(shop.messages()).containsExactly("opened failing a");
    }

    @Test
    void failureIsFinalIfNoNodeRestoresItsRetry() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { retries: [1m] } }");
        fleet.trigger("web1", "a", "t1");
        fleet.exit(0, 1);
        fleet.advanceSeconds(30);

        fleet.kill("web1");
        fleet.kill("web2");
        fleet.store().forget();
        fleet.advanceSeconds(300);

        assertThat(shop.messages()).containsExactly("opened failing a");
    }

    @Test
    void restoredOlderLedgerDoesNotResolveAFailure() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: {} }");
        fleet.trigger("web1", "a", "t1");
        fleet.exit(0, 0);
        JsonObject snapshot = new JsonObject(fleet.store().ledger("a"));
        fleet.advanceSeconds(5);
        fleet.trigger("web1", "a", "t2");
        fleet.exit(1, 1);
        fleet.advanceSeconds(30);

        fleet.store().setLedger("a", snapshot);
        fleet.advanceSeconds(300);

        assertThat(shop.messages()).containsExactly("opened failing a");
        assertThat(fleet.ledger("a").last().info().outcome()).isEqualTo(RunOutcome.FAILED);
    }

    @Test
    void waitAfterAStoreRestartKeepsTheRetryCount() throws Exception {
        fleet.start("indexers: { a: { retries: [15s] } }", "web1", "web2");
        fleet.trigger("web1", "a", "t1");
        fleet.exit(0, 1);

        fleet.store().age = Duration.ZERO;
        fleet.advanceSeconds(40);
        assertThat(fleet.runs()).hasSize(1);
        fleet.store().age = Duration.ofHours(1);
        fleet.advanceSeconds(90);
        fleet.exit(1, 1);
        fleet.advanceSeconds(300);

        assertThat(fleet.runs()).hasSize(2);
    }

    @Test
    void newestFiftyTriggerIdsOfOneRunAreRemembered() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: {} }");
        for (int id = 0; id < 100; id++) {
            fleet.trigger("web1", "a", "t" + id);
            fleet.advanceSeconds(1);
        }
        fleet.exit(0, 0);

        assertThat(IntStream.range(50, 100)).allMatch(id -> shop.status("a").isSettled("t" + id));
    }

    @ParameterizedTest
    @CsvSource({
        "'', 840, false",
        "'', 960, true",
        "'hungAfter: 1m', 90, true",
        "'hungAfter: 0s', 3000, false",
        "'timeout: 0s', 3000, false"
    })
    void runIsHungAfterItsLimit(String setting, long seconds, boolean hung) throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { " + setting + " } }");
        fleet.trigger("web1", "a", "short");
        fleet.exit(0, 0);
        fleet.advanceSeconds(1);
        fleet.trigger("web1", "a", "long");

        fleet.advanceSeconds(seconds);

        assertThat(shop.messages().contains("opened hung a")).isEqualTo(hung);
    }

    @Test
    void jobThatNeverRanStaysOverdueAfterAFlushAndARestart() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { expectEvery: 5m } }");
        fleet.advanceSeconds(660);

        shop.flush();
        fleet.advanceSeconds(30);
        shop.killNode("web1");
        shop.startNode("web1");
        fleet.advanceSeconds(120);

        assertThat(shop.problems()).containsExactly("overdue a");
        assertThat(shop.messages()).containsExactly("opened overdue a");
    }

    @Test
    void takeoverThatWaitsForAnExecOfGroupAllIsReported() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { group: all }, b: { onInterrupt: repeat } }");
        fleet.trigger("web2", "b", "t1");
        fleet.kill("web2");
        shop.exec("group.all");
        fleet.advanceSeconds(3700);

        assertThat(shop.problems()).contains("blocked b");
        assertThat(shop.summaries()).anyMatch(summary -> summary.endsWith("(group all)"));
    }
}
