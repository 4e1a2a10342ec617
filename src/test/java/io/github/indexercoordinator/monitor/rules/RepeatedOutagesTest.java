package io.github.indexercoordinator.monitor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.ObservedFleet;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.github.indexercoordinator.trigger.Trigger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Store outages excuse a late job only once, and the runs that they drop stay listed. */
@Tag("gate")
final class RepeatedOutagesTest {
    private static final String JOB = "indexers: { a: {} }";
    /** Due five minutes after the test's start, and overdue after ten. */
    private static final String EXPECTED = "indexers: { a: { expectSchedule: '5 1 * * *' } }";

    private final VirtualFleet fleet;
    private String monitor = "web1";

    RepeatedOutagesTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
    }

    @ParameterizedTest
    @CsvSource({"2, false", "14, false", "2, true", "14, true"})
    void furtherShortOutagesDoNotPostponeOverdue(int outages, boolean replacesNode) throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, EXPECTED);
        fleet.advanceSeconds(360);
        for (int i = 0; i < outages; i++) {
            outage(10);
            fleet.advanceSeconds(20);
            if (replacesNode) {
                replaceNode(shop);
            }
            fleet.advanceSeconds(840 / outages - 30);
        }
        assertThat(shop.problems()).doesNotContain("overdue a");

        fleet.advanceSeconds(120);
        assertThat(shop.messages()).containsOnlyOnce("opened overdue a");
        outage(10);
        fleet.advanceSeconds(10);
        assertThat(shop.problems()).contains("overdue a");
    }

    @Test
    void furtherLongOutageExcusesTheJobAgain() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, EXPECTED);
        fleet.advanceSeconds(360);
        outage(10);
        fleet.advanceSeconds(20);
        outage(1200);

        fleet.advanceSeconds(14 * 60);
        assertThat(shop.messages()).contains("opened store-down mysql").doesNotContain("opened overdue a");
        fleet.advanceSeconds(120);
        assertThat(shop.messages()).contains("opened overdue a");
    }

    @Test
    void waitAfterARestartIsPartOfTheOutage() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "lock: { ttl: 10m }\nindexers: { a: { expectEvery: 1m } }");
        fleet.advanceSeconds(10);
        outage(10);
        for (int seconds = 0; seconds < 600; seconds += 10) {
            fleet.store().age = Duration.ofSeconds(seconds);
            fleet.advanceSeconds(10);
        }
        fleet.store().age = Duration.ofMinutes(10);

        fleet.advanceSeconds(100);
        assertThat(shop.messages()).doesNotContain("opened overdue a");
        fleet.advanceSeconds(60);
        assertThat(shop.messages()).contains("opened overdue a");
    }

    @Test
    void outageOfASingleNodeExcusesNoJob() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, EXPECTED);
        shop.startNode("web3");
        fleet.advanceSeconds(360);
        shop.freezeMonitor("web1", Duration.ofSeconds(25));

        fleet.advanceSeconds(270);
        assertThat(shop.problems()).contains("overdue a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void furtherDroppedRunsDoNotPostponeTheMessage(boolean replacesNode) throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOB);
        for (int i = 0; i < 7; i++) {
            refuse(List.of("a"));
            fleet.advanceSeconds(20);
            if (replacesNode) {
                replaceNode(shop);
            }
            fleet.advanceSeconds(80);
        }
        assertThat(shop.messages()).doesNotContain("opened missed-run a");

        fleet.advanceSeconds(120);
        assertThat(shop.messages()).containsOnlyOnce("opened missed-run a");
    }

    @Test
    void droppedRunAfterARunGetsItsOwnDelay() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOB);
        refuse(List.of("a"));
        fleet.advanceSeconds(600);
        fleet.trigger("web2", "a", "later");
        fleet.exit(0, 0);
        fleet.advanceSeconds(1);
        refuse(List.of("a"));

        fleet.advanceSeconds(14 * 60);
        assertThat(shop.messages()).isEmpty();
        fleet.advanceSeconds(120);
        assertThat(shop.messages()).containsExactly("opened missed-run a");
    }

    @Test
    void everyDroppedRunIsListedByTheNextNode() throws Exception {
        List<String> jobs = IntStream.range(0, 1000).mapToObj(i -> "job" + i).toList();
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { " + String.join(": {}, ", jobs) + ": {} }");
        refuse(jobs);
        fleet.advanceSeconds(6);
        replaceNode(shop);

        assertThat(shop.problems())
                .filteredOn(problem -> problem.startsWith("missed-run"))
                .hasSize(jobs.size());
        assertThat(fleet.runs()).isEmpty();
    }

    @Test
    void droppedRunIsStoredAgainUntilTheStoreHasIt() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOB);
        refuse(List.of("a"));
        fleet.store().refusesWrites = true;
        fleet.advanceSeconds(60);
        assertThat(shop.problems()).containsExactly("missed-run a");
        fleet.store().refusesWrites = false;
        fleet.advanceSeconds(6);
        shop.flush();
        fleet.advanceSeconds(30);

        restartNode(shop);
        assertThat(shop.problems()).containsExactly("missed-run a");
    }

    @Test
    void droppedRunThatWasMadeUpForIsNotWrittenToAnEmptyStore() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { expectEvery: 1m } }");
        refuse(List.of("a"));
        fleet.advanceSeconds(6);
        fleet.trigger("web2", "a", "later");
        fleet.exit(0, 0);
        fleet.kill("web1");
        fleet.kill("web2");
        fleet.advanceSeconds(70);
        shop.flush();
        outage(10);
        fleet.advanceSeconds(30);

        restartNode(shop);
        assertThat(shop.problems()).doesNotContain("missed-run a");
    }

    @Test
    void droppedRunIsListedForMoreThanADay() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOB, Duration.ofMinutes(10));
        refuse(List.of("a"));
        fleet.advanceSeconds(25 * 3600);

        assertThat(shop.problems()).containsExactly("missed-run a");
    }

    @Test
    void earlierRunOfAQueueingJobNeitherHidesADroppedRunNorIsDisturbed() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { whenBusy: queue } }");
        fleet.trigger("web2", "a", "earlier");
        String owner = fleet.store().owner("a");
        fleet.advanceSeconds(1);
        refuse(List.of("a"));
        fleet.advanceSeconds(180);

        assertThat(shop.problems()).containsExactly("missed-run a");
        assertThat(fleet.store().owner("a")).isEqualTo(owner);
        fleet.exit(0, 0);
        fleet.advanceSeconds(60);
        assertThat(fleet.published("released", "outcome")).containsExactly("succeeded");
        assertThat(fleet.runs()).hasSize(1);
    }

    @Test
    void damagedLedgerIsNotOverwritten() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOB);
        refuse(List.of("a"));
        fleet.rewriteLedger("a", text -> "{damaged");
        fleet.kill("web1");
        fleet.kill("web2");
        fleet.advanceSeconds(30);

        assertThat(shop.problems()).contains("missed-run a");
        assertThat(fleet.store().ledger("a")).isEqualTo("{damaged");
    }

    /** Kills the monitoring node, and starts one with a different name. */
    private void replaceNode(ObservedFleet shop) throws Exception {
        shop.killNode(monitor);
        monitor += "x";
        shop.startNode(monitor);
    }

    private void restartNode(ObservedFleet shop) throws Exception {
        shop.killNode(monitor);
        shop.startNode(monitor);
    }

    private void outage(int seconds) {
        fleet.store().unreachable = true;
        fleet.advanceSeconds(seconds);
        fleet.store().unreachable = false;
    }

    private void refuse(List<String> jobs) {
        fleet.store().unreachable = true;
        for (String job : jobs) {
            fleet.job(monitor, job).trigger(new Trigger(job, Optional.empty(), "test"), decision -> {});
        }
        outage(25);
    }
}
