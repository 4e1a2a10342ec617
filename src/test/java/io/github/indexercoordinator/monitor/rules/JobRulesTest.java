package io.github.indexercoordinator.monitor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.MaintenanceWait;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.lock.Retry;
import io.github.indexercoordinator.lock.SavedProgress;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.snapshot.Expectation;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JobRulesTest {
    private static final Instant NOW = SnapshotBuilder.NOW;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            expectEvery: 15s        | PT29S    | false
            expectEvery: 15s        | PT31S    | true
            expectEvery: 1h         | PT66M    | true
            expectEvery: 1d         | PT25H    | false
            expectEvery: 1d         | PT26H    | true
            schedule: "0 3 1 * *"   | P9DT9H   | false
            schedule: "0 3 1 * *"   | P9DT9H2S | false
            schedule: "0 3 1 * *"   | P37DT9H  | true
            schedule: "58 * * * *"  | PT62M    | false
            schedule: "50 * * * *"  | PT70M    | true
            timeout: 1h             | P100D    | false
            """)
    void overdueThresholdDependsOnTheIntervalOrSchedule(String settings, Duration lastStart, boolean overdue)
            throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder(settings);
        fleet.ran("web1", "cli", "succeeded", lastStart);
        assertThat(fleet.problems()).isEqualTo(overdue ? "overdue price" : "");
    }

    private static SnapshotBuilder overdue() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("expectEvery: 1m");
        fleet.ran("web1", "cli", "succeeded", Duration.ofHours(1));
        return fleet;
    }

    @Test
    void pausePreventsOverdueOnlyIfItStartedBeforeTheJobWasOverdue() throws Exception {
        SnapshotBuilder fleet = overdue();
        long until = NOW.plusSeconds(60).toEpochMilli() * 1000;
        fleet.pause =
                new Pause(1, until, "ops", "", NOW.minus(Duration.ofMinutes(59)).toEpochMilli());
        assertThat(fleet.problems()).isEmpty();

        fleet.pause =
                new Pause(1, until, "ops", "", NOW.minus(Duration.ofMinutes(57)).toEpochMilli());
        assertThat(fleet.problems()).isEqualTo("overdue price");
    }

    @Test
    void newExpectedIntervalCountsFromWhenItWasConfigured() throws Exception {
        SnapshotBuilder changed = overdue();
        changed.expectation = Optional.of(new Expectation("PT1M", NOW.minusSeconds(90), true));
        assertThat(changed.problems()).isEmpty();

        SnapshotBuilder neverRan = new SnapshotBuilder("expectEvery: 1m");
        neverRan.expectation = Optional.of(new Expectation("PT1M", NOW.minusSeconds(130), false));
        assertThat(neverRan.problems()).isEqualTo("overdue price");
    }

    @Test
    void execCountsAsARunButASocketLockDoesNot() throws Exception {
        SnapshotBuilder fleet = overdue();
        fleet.ran("web1", "exec php", "succeeded", Duration.ofSeconds(40));
        assertThat(fleet.problems()).isEqualTo("overdue price");
        fleet.ran("web1", "exec", "failed", Duration.ofSeconds(20));
        assertThat(fleet.problems()).isEqualTo("failing price");
        assertThat(fleet.report().problems().get(0).remedy()).doesNotContain("indexer-coordinator logs");
    }

    @Test
    void hungMaintenanceWaitDoesNotAdviseCancel() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("timeout: 1m");
        fleet.running(Duration.ofMinutes(5), Duration.ofHours(1));
        fleet.ledgerChange = ledger -> MaintenanceWait.record(ledger, ledger.last(), 42);

        assertThat(fleet.problems()).isEqualTo("hung price");
        assertThat(fleet.report().problems().get(0).remedy())
                .contains("session 42", "release price --force --now")
                .doesNotContain("cancel");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            timeout: 1m, hungAfter: 1h | false | hung price
            timeout: 1m, hungAfter: 1h | true  | hung price
            timeout: 1m, hungAfter: 0s | false | ''
            timeout: 2m, hungAfter: 1h | false | ''
            timeout: 2m, hungAfter: 1h | true  | ''
            timeout: 0s                | false | ''
            """)
    void maintenanceIsHungOnceItOutlastsTheTimeout(String settings, boolean cancelled, String expected)
            throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder(settings);
        fleet.running(Duration.ofSeconds(61), Duration.ofSeconds(59));
        fleet.ledgerChange = ledger -> MaintenanceWait.record(ledger, ledger.last(), 42);
        if (cancelled) {
            fleet.holder = fleet.holder.map(held -> new Holder(
                    held.name(),
                    OwnerToken.REVOKED + held.ownerToken(),
                    held.remainingTtl(),
                    held.store(),
                    Optional.empty(),
                    Optional.empty()));
        }

        assertThat(fleet.problems()).isEqualTo(expected);
        assertThat(fleet.report().problems())
                .allMatch(problem -> problem.summary().contains("session 42"));
    }

    @ParameterizedTest
    @CsvSource({"899, ''", "901, hung price"})
    void runIsNotHungWhileItSavesProgress(int secondsAgo, String expected) throws Exception {
        SnapshotBuilder fleet = overdue();
        fleet.running(Duration.ofHours(2), Duration.ofSeconds(55));
        fleet.ledgerChange = ledger -> SavedProgress.record(ledger, ledger.last(), NOW.minusSeconds(secondsAgo));

        assertThat(fleet.problems()).isEqualTo(expected);
    }

    @Test
    void outageIsOneProblemAndResolvesNothing() throws Exception {
        SnapshotBuilder fleet = overdue();
        fleet.storeError = Optional.of("connection refused");
        assertThat(fleet.problems()).isEqualTo("store-down redis");
        assertThat(fleet.report().quorumLost()).isTrue();
        assertThat(List.of(
                        new Problem.Key("overdue", "price"),
                        new Problem.Key("hung", "price"),
                        new Problem.Key("failing", "price"),
                        new Problem.Key("node-gone", "web2")))
                .noneMatch(fleet.report()::isResolved);
    }

    @Test
    void jobsAndNodesGetTimeToRecoverAfterAnOutage() throws Exception {
        SnapshotBuilder fleet = overdue();
        fleet.node("web2", Duration.ofHours(1), fleet.configuration, new JsonObject());
        fleet.node(
                "web1",
                Duration.ZERO,
                fleet.configuration,
                JsonObject.of("recoveredAt", NOW.minusSeconds(5).toString()));
        assertThat(fleet.problems()).isEmpty();
        assertThat(fleet.report().unknown())
                .contains(new Problem.Key("overdue", "price"), new Problem.Key("node-gone", "web2"));

        fleet.node("web3", Duration.ZERO, fleet.configuration, new JsonObject());
        assertThat(fleet.problems()).as("web3 had no outage").isEqualTo("node-gone web2, overdue price");
    }

    @ParameterizedTest
    @CsvSource({"899, 55, ''", "901, 55, hung price", "1800, 55, hung price", "1800, 10, ''"})
    void longRunOfALiveHolderIsHungAndNeverOverdue(int seconds, int leaseLeft, String expected) throws Exception {
        SnapshotBuilder fleet = overdue();
        fleet.running(Duration.ofSeconds(seconds), Duration.ofSeconds(leaseLeft));
        assertThat(fleet.problems()).isEqualTo(expected);
    }

    /** In {@code runs}, each run is the number of its node, followed by + for a success or - for a failure. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1-             | price failed on web1
            1- 2-          | price failed 2 times in a row, last on web2
            1+ 2- 2-       | price failed 2 times in a row, all on web2
            2- 1+          | ''
            1- 2- 2- 1+    | ''
            1- 2+ 1- 1+ 2- 1+ 2- 1+                      | ''
            2- 1+ 2- 1+ 2- 1+ 2- 1+                      | ''
            2- 1+ 2- 1+ 2- 1+ 2- 1+ 2- 1+                | price fails on web2
            2- 1+ 2- 1+ 2- 1+ 2- 1+ 2- 1+ 2+             | ''
            3- 1+ 3- 1+ 3- 1+ 3- 1+ 3- 1+                | ''
            1- 1+ 2- 1+ 2- 1+ 2- 1+ 2- 1+ 2- 1+          | price fails on web2
            2- 1- 1+ 2- 1- 1+ 2- 1- 1+ 2- 1- 1+ 2- 1- 1+ | price fails on web2
            1- 2- 1- 2- 1- 2- 1- 2- 1- 2-                | price failed 10 times in a row, last on web2
            1- 2- 1- 2- 1- 2- 1- 2- 1- 2- 1+             | ''
            """)
    void failuresAreAttributedToTheJobOrToOneNode(String runs, String summary) throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("");
        int minutesAgo = 20;
        for (String run : runs.split(" ", -1)) {
            fleet.ran(
                    "web" + run.charAt(0),
                    "cli",
                    run.endsWith("+") ? "succeeded" : "failed",
                    Duration.ofMinutes(minutesAgo--));
        }
        List<Problem> problems = fleet.report().problems();
        assertThat(problems.stream().map(Problem::summary).collect(Collectors.joining()))
                .isEqualTo(summary);
        assertThat(problems)
                .allMatch(problem -> problem.output().contains("hunter2")
                        && !problem.remedy().contains("hunter2"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bin/feed >> log 2>&1 | failed    | exit code 1 | The command redirects
            bin/feed 2>> log     | failed    | Starting    | The command redirects
            bin/feed > feed.xml  | failed    | disk full   | indexer-coordinator logs
            bin/feed 2>&1        | failed    | exit code 1 | indexer-coordinator logs
            python3 feed.py      | timed-out | ''          | It printed nothing
            """)
    void remedyExplainsWhyOutputIsMissing(String command, String outcome, String error, String remedy)
            throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("command: '" + command + "'");
        fleet.error = error;
        fleet.ran("web1", "cli", outcome, Duration.ofMinutes(1));

        assertThat(fleet.report().problems())
                .singleElement()
                .extracting(Problem::remedy)
                .asString()
                .startsWith(remedy);
    }

    @ParameterizedTest
    @CsvSource({"bin/feed > feed.xml, failed", "python3 feed.py, timed-out"})
    void withheldOutputIsNotReportedAsMissing(String command, String outcome) throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("events: { outputTail: 0 }", "command: '" + command + "'");
        fleet.error = "";
        fleet.ran("web1", "cli", outcome, Duration.ofMinutes(1));

        assertThat(fleet.report().problems().get(0).remedy()).startsWith("indexer-coordinator logs");
    }

    @ParameterizedTest
    @CsvSource({"95, ''", "125, overdue price"})
    void jobThatRunsEveryFewSecondsIsOverdueOnlyAfterAGracePeriod(int secondsSinceRun, String problems)
            throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("schedule: '@every 5s'");
        fleet.ran("web1", "schedule", "succeeded", Duration.ofSeconds(secondsSinceRun));

        assertThat(fleet.problems()).isEqualTo(problems);
    }

    @Test
    void jobWithAPendingRetryIsNotFailingYet() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("retries: [5m]");
        fleet.ran("web1", "cli", "failed", Duration.ofMinutes(1));
        fleet.ledgerChange = ledger -> Retry.plan(Ledger.NONE, ledger.last(), List.of(Duration.ofMinutes(5)), 0)
                .orElseThrow()
                .storeIn(ledger);
        assertThat(fleet.problems()).isEmpty();
        assertThat(fleet.build().jobs().get(0).lock().state()).isEqualTo(LockStatus.State.WAITING);
    }

    @Test
    void lockGrantWhoseRunNeverStartedLeavesTheJobOverdue() throws Exception {
        SnapshotBuilder fleet = overdue();
        fleet.grantRetracted(Duration.ofSeconds(20));

        assertThat(fleet.problems()).isEqualTo("overdue price");
    }

    @Test
    void droppedTriggerIsNotCoveredByAnEarlierRunWithoutAStoredEnd() throws Exception {
        SnapshotBuilder outage = new SnapshotBuilder("timeout: 1h");
        outage.running(Duration.ofMinutes(5), Duration.ofSeconds(50));
        JobStatus job = outage.build().jobs().get(0);

        assertThat(MissedRunRule.isOutstanding(job, SnapshotBuilder.NOW.minusSeconds(60)))
                .isTrue();
        assertThat(MissedRunRule.isOutstanding(job, SnapshotBuilder.NOW.minusSeconds(600)))
                .isFalse();
    }
}
