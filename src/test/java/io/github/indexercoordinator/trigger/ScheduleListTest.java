package io.github.indexercoordinator.trigger;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.testing.ObservedFleet;
import io.github.indexercoordinator.testing.VirtualFleet;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests jobs with a list of schedules, which run at the times of every item. Virtual time starts at 01:00 UTC. */
final class ScheduleListTest {
    private final VirtualFleet fleet;

    ScheduleListTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
    }

    @Test
    void slotSharedByTwoSchedulesCausesOneTrigger() throws Exception {
        assertThat(slotsOfAnHour("schedule: ['*/30 * * * *', '*/20 * * * *']"))
                .containsExactly("01:20Z", "01:30Z", "01:40Z", "02:00Z");
    }

    @Test
    void disabledJobGetsNoTriggers() throws Exception {
        assertThat(slotsOfAnHour("schedule: '* * * * *', enabled: false")).isEmpty();
    }

    private List<String> slotsOfAnHour(String settings) throws Exception {
        fleet.start(yaml(settings));
        List<Trigger> sent = new ArrayList<>();
        Instant start = fleet.wallClock().instant();
        SchedulePoller poller =
                new SchedulePoller(new LiveConfiguration(fleet.configuration("web1")), sent::add, start);
        for (int second = 0; second < 3600; second++) {
            poller.poll(start.plusSeconds(second));
        }
        return sent.stream()
                .map(trigger -> trigger.id().orElseThrow().replaceFirst(".*T", ""))
                .toList();
    }

    private static String yaml(String settings) {
        return "jobs: { a: { " + settings + " } }";
    }

    @Test
    void newestMissedSlotOfAllSchedulesIsCaughtUp() throws Exception {
        String yaml = yaml("schedule: ['10 * * * *', '20 * * * *'], catchUp: 1h");
        fleet.start(yaml, "web1");
        fleet.kill("web1");
        fleet.advanceSeconds(1800);
        fleet.start(yaml, "web1");
        fleet.advanceSeconds(60);

        assertThat(fleet.published("lock-won", "triggerId")).containsExactly("1970-01-01T01:20Z");
    }

    @ParameterizedTest
    @ValueSource(strings = {"schedule", "expectSchedule"})
    @Tag("gate")
    void missedSlotOfTheSecondScheduleIsOverdue(String key) throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, yaml(key + ": ['0 6 * * *', '10 1 * * *']"));
        fleet.advanceSeconds(14 * 60);
        assertThat(shop.problems()).isEmpty();
        fleet.advanceSeconds(120);
        assertThat(shop.problems()).containsExactly("overdue a");
    }
}
