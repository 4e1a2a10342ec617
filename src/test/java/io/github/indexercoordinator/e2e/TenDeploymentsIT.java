package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.e2e.InstalledFleet.Call;
import io.github.indexercoordinator.trigger.TriggerSlot;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three real nodes go through ten deployments. During each deployment, the daily slots of two jobs become due. */
@Tag("slow")
final class TenDeploymentsIT extends InstalledFleetSite {
    private static final String DEPLOYMENT_FAILED = "opened exec-failed deployment: ";

    private enum Ending {
        SUCCEEDS,
        FAILS,
        KILLED
    }

    private static final List<Ending> ENDINGS = List.of(
            Ending.SUCCEEDS,
            Ending.FAILS,
            Ending.SUCCEEDS,
            Ending.KILLED,
            Ending.FAILS,
            Ending.SUCCEEDS,
            Ending.SUCCEEDS,
            Ending.FAILS,
            Ending.KILLED,
            Ending.SUCCEEDS);

    @Test
    void slotsDuringDeploymentsRunOnceAndAFailingJobStaysReported() throws Exception {
        fleet.define("broken", ""); // Defined first, because a deployment's events carry the name of the first job.
        for (int round = 0; round < ENDINGS.size(); round++) {
            fleet.define("backup" + round, "");
        }
        fleet.start(Setup.REDIS, 3);
        Files.createFile(fleet.file("broken.fail"));
        fleet.run("broken", "first");
        fleet.awaitNotifications(1, "opened failing broken");
        pollSlowly("web1 reports the failure too", () -> fleet.problems().contains("failing broken"));

        List<String> expectedRuns = new ArrayList<>(List.of("broken"));
        for (int round = 0; round < ENDINGS.size(); round++) {
            // The second job does not exist until a reload during the deployment, which therefore lacks its lock.
            List<String> jobs = List.of("backup" + round, "added" + round);
            deployAcrossSlots(round, jobs);
            expectedRuns.addAll(jobs);
            assertThat(fleet.problems()).contains("failing broken");
        }

        pollSlowly("only the job's failure is left", () -> fleet.problems().equals(List.of("failing broken")));
        fleet.awaitNotifications(1, "resolved exec-failed deployment: The deployment (exec --all) died on web3");
        assertThat(fleet.journal())
                .filteredOn(line -> !line.startsWith("deploy"))
                .containsExactlyInAnyOrderElementsOf(expectedRuns);
        assertThat(fleet.notifications(DEPLOYMENT_FAILED))
                .map(line -> line.substring(DEPLOYMENT_FAILED.length()).replaceFirst(" after \\d.*", ""))
                .containsExactly(
                        "The deployment (exec --all) failed on web2 with exit code 3",
                        "The deployment (exec --all) died on web1",
                        "The deployment (exec --all) failed on web2 with exit code 3",
                        "The deployment (exec --all) failed on web2 with exit code 3",
                        "The deployment (exec --all) died on web3");
        assertThat(fleet.notifications())
                .filteredOn(line -> !line.contains(" exec-failed deployment: "))
                .containsExactly("opened failing broken: broken failed on web1");
    }

    private void deployAcrossSlots(int round, List<String> jobs) throws Exception {
        String name = "deploy" + round;
        Ending ending = ENDINGS.get(round);
        int notified = fleet.notifications(DEPLOYMENT_FAILED).size();
        Call deployment =
                fleet.command("-c web%d.yaml exec --all --wait=1m -- sh deploy.sh %s".formatted(round % 3 + 1, name));
        fleet.awaitJournal(name + " started");

        String slot = new TriggerSlot(Duration.ofMinutes(1)).id(scheduleDailySlot(jobs));
        for (String job : jobs) {
            pollSlowly(job + " has queued its slot", () -> isQueued(job, slot));
        }
        assertThat(fleet.journal()).last().isEqualTo(name + " started");

        if (ending == Ending.KILLED) {
            deployment.kill();
        } else {
            int exitCode = ending == Ending.FAILS ? 3 : 0;
            fleet.finishDeployment(name, exitCode);
            deployment.awaitExit(exitCode);
        }
        for (String job : jobs) {
            pollSlowly(job + " has run", () -> hasSucceededOnSchedule(job));
        }
        if (ending != Ending.SUCCEEDS) {
            fleet.awaitNotifications(notified + 1, DEPLOYMENT_FAILED);
        }
    }

    /**
     * Schedules the jobs daily, with the next slot a few seconds from now. A time zone whose offset includes seconds
     * lets a cron expression name any second of the day.
     */
    private Instant scheduleDailySlot(List<String> jobs) throws Exception {
        Instant slot;
        Duration lead = Duration.ofSeconds(1);
        do {
            slot = Instant.now().plus(lead).plusSeconds(1).truncatedTo(ChronoUnit.SECONDS);
            OffsetDateTime local = slot.atOffset(ZoneOffset.ofTotalSeconds(-(int) (slot.getEpochSecond() % 60)));
            String schedule = "schedule: '%d %d * * *', scheduleZone: '%s'"
                    .formatted(local.getMinute(), local.getHour(), local.getOffset());
            jobs.forEach(job -> fleet.define(job, schedule));
            fleet.reload();
            lead = lead.multipliedBy(2);
        } while (Instant.now().isAfter(slot)); // On a busy machine, the reload can come too late for the slot.
        return slot;
    }

    private boolean isQueued(String job, String slot) {
        return Stream.of(1, 2, 3)
                .flatMap(number -> fleet.node(number).printed().lines())
                .anyMatch(
                        line -> line.contains("msg=queued indexer=" + job + " ") && line.contains("triggerId=" + slot));
    }

    private boolean hasSucceededOnSchedule(String job) throws Exception {
        JsonObject run = fleet.lock(job).getJsonObject("lastRun");
        return run != null
                && "schedule".equals(run.getString("source"))
                && "succeeded".equals(run.getString("outcome"));
    }
}
