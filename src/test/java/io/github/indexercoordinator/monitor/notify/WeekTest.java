package io.github.indexercoordinator.monitor.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.testing.ObservedFleet;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.github.indexercoordinator.trigger.SchedulePoller;
import io.github.indexercoordinator.trigger.Trigger;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Simulates one week of a shop in virtual time, starting on a Monday, with the real workers, schedules, health rules
 * and notifiers.
 */
@Tag("slow")
final class WeekTest {
    private static final Instant MONDAY = Instant.parse("2027-01-04T00:00:00Z");
    private static final int DAY = 24 * 60;
    private static final String SETTINGS = """
        minNodes: 2
        indexers:
          backup: { schedule: "0 2 * * *" }
          erp: { expectSchedule: "*/15 8-17 * * 1-5", onInterrupt: repeat }
          queue: { schedule: "*/20 * * * *", onInterrupt: repeat }
        """;

    private final Random random = new Random(7);
    private final Deque<String> nodes = new ArrayDeque<>(List.of("web1"));
    private final Map<Integer, Step> faults = new HashMap<>();
    private final VirtualFleet fleet;
    private final ObservedFleet shop;
    private final SchedulePoller schedules;
    private int started = 1;
    private int backupExitCode;
    private int deploymentExitCode;
    private boolean erpCrontabExists = true;
    private boolean queueHangs;

    private interface Step {
        void run() throws Exception;
    }

    WeekTest(@TempDir Path folder) throws Exception {
        fleet = new VirtualFleet(folder);
        fleet.time().advance(Duration.between(fleet.wallClock().instant(), MONDAY));
        shop = new ObservedFleet(fleet, SETTINGS, Duration.ofMillis(8_900));
        fleet.onStart(this::work);
        startNode();
        schedules = new SchedulePoller(new LiveConfiguration(fleet.configuration("web1")), this::send, MONDAY);
    }

    @Test
    void healthyWeekSendsNoMessage() throws Exception {
        runWeek();

        assertThat(shop.messages()).isEmpty();
        assertThat(fleet.published("released", "indexer"))
                .filteredOn("backup"::equals)
                .hasSize(7);
        assertThat(fleet.published("released", "indexer"))
                .filteredOn("erp"::equals)
                .hasSizeGreaterThan(190);
    }

    @Test
    void eachFaultOfAWeekIsOpenedAndResolvedOnce() throws Exception {
        faults.put(minute(0, 11, 5), () -> erpCrontabExists = false);
        faults.put(minute(1, 7, 5), () -> erpCrontabExists = true);
        faults.put(minute(2, 1, 0), () -> backupExitCode = 1);
        faults.put(minute(2, 18, 0), () -> {
            backupExitCode = 0;
            send(new Trigger("backup", Optional.empty(), "cli"));
        });
        faults.put(minute(3, 10, 5), () -> queueHangs = true);
        faults.put(minute(4, 1, 0), () -> deploymentExitCode = 1);
        faults.put(minute(4, 9, 5), () -> {
            deploymentExitCode = 0;
            deploy();
        });
        faults.put(minute(5, 15, 17), () -> shop.killNode(nodes.removeFirst()));
        faults.put(minute(5, 16, 0), this::startNode);

        runWeek();

        assertThat(shop.messages())
                .containsExactly(
                        "opened overdue erp", "recovered overdue erp",
                        "opened failing backup", "recovered failing backup",
                        "opened hung queue", "recovered hung queue",
                        "opened exec-failed deployment", "recovered exec-failed deployment",
                        "opened too-few-nodes fleet", "recovered too-few-nodes fleet");
    }

    private static int minute(int day, int hour, int minute) {
        return day * DAY + hour * 60 + minute;
    }

    private void runWeek() throws Exception {
        for (int minute = 1; minute < 7 * DAY; minute++) {
            fleet.time().advance(Duration.between(fleet.wallClock().instant(), MONDAY.plusSeconds(60L * minute)));
            schedules.poll(fleet.wallClock().instant());
            int ofDay = minute % DAY;
            if (erpCrontabExists && minute < 5 * DAY && ofDay >= 8 * 60 && ofDay < 18 * 60 && ofDay % 15 == 0) {
                send(new Trigger("erp", Optional.empty(), "cli"));
            }
            if (ofDay == minute(0, 1, 55)) {
                deploy(); // The backup's slot falls within this deployment.
            } else if (ofDay == minute(0, 13, 21)) {
                shop.killNode(nodes.removeFirst());
            } else if (ofDay == minute(0, 13, 22)) {
                startNode();
            }
            faults.getOrDefault(minute, () -> {}).run();
        }
    }

    private void startNode() throws Exception {
        nodes.add("web" + ++started);
        shop.startNode(nodes.getLast());
    }

    private void send(Trigger trigger) {
        fleet.job(random.nextBoolean() ? nodes.getFirst() : nodes.getLast(), trigger.job())
                .trigger(trigger, decision -> {});
    }

    private void deploy() {
        ObservedFleet.ExecProcess deployment = shop.exec("--all");
        int exitCode = deploymentExitCode;
        fleet.time().after(Duration.ofMinutes(14), () -> deployment.exit(exitCode));
    }

    /** Simulates a run. The job {@code queue} usually takes one second, but one run in four takes 1 to 13 minutes. */
    private void work(ScriptedLauncher.Command command) {
        String job = command.command().environment().getOrDefault("INDEXER_ID", "");
        int seconds =
                switch (job) {
                    case "backup" -> 1500 + random.nextInt(600);
                    case "queue" -> queueHangs ? 5400 : random.nextInt(4) == 0 ? 60 + random.nextInt(720) : 1;
                    default -> 5 + random.nextInt(60);
                };
        queueHangs &= !job.equals("queue");
        int exitCode = job.equals("backup") ? backupExitCode : 0;
        fleet.time().after(Duration.ofSeconds(seconds), () -> command.exit(exitCode));
    }
}
