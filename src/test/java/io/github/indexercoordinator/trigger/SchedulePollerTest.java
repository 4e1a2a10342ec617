package io.github.indexercoordinator.trigger;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.e2e.Fleet;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a reload between two polls of the schedules, one of which passes a slot. */
final class SchedulePollerTest {
    private static final Instant SLOT = Instant.parse("2026-11-30T02:10:00Z");
    private static final String SCHEDULED = "feed: { schedule: '*/5 * * * *' }";
    private static final String EVERY_MINUTE = "feed: { schedule: '* * * * *' }";
    private static final String DISABLED = "feed: { schedule: '*/5 * * * *', enabled: false }";
    private static final String ABSENT = "other: {}";

    private static Configuration configuration(String jobs) throws Exception {
        return Fleet.configuration("web1", "jobs: { %s }".formatted(jobs));
    }

    private static List<String> slotsWithReload(String before, Instant lastPoll, String after) throws Exception {
        List<String> slots = new ArrayList<>();
        LiveConfiguration live = new LiveConfiguration(configuration(before));
        SchedulePoller poller =
                new SchedulePoller(live, trigger -> slots.add(trigger.id().orElseThrow()), SLOT.minusSeconds(5));
        poller.poll(lastPoll);
        live.replace(configuration(after));
        poller.poll(SLOT.plusSeconds(1));
        poller.poll(SLOT.plusSeconds(2));
        return slots;
    }

    @ParameterizedTest
    @ValueSource(strings = {SCHEDULED, EVERY_MINUTE, DISABLED, ABSENT})
    void slotBetweenTwoConfigurationsIsTriggeredOnce(String before) throws Exception {
        assertThat(slotsWithReload(before, SLOT.minusSeconds(1), SCHEDULED)).containsExactly("2026-11-30T02:10Z");
    }

    @ParameterizedTest
    @ValueSource(strings = {SCHEDULED, EVERY_MINUTE})
    void slotBeforeTheReloadIsNotRepeated(String before) throws Exception {
        assertThat(slotsWithReload(before, SLOT, SCHEDULED)).containsExactly("2026-11-30T02:10Z");
    }

    @ParameterizedTest
    @ValueSource(strings = {DISABLED, ABSENT})
    void removedScheduleTriggersNothing(String after) throws Exception {
        assertThat(slotsWithReload(SCHEDULED, SLOT.minusSeconds(1), after)).isEmpty();
    }
}
