package io.github.indexercoordinator.indexer.followup;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CatchUpTest {
    private static final String JOBS = "indexers: { a: { schedule: '*/10 * * * *', catchUp: 1h } }";

    private final VirtualFleet fleet;

    CatchUpTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
    }

    @Test
    void catchUpRunsOnlyTheNewestMissedSlotOnceEvenIfTheRunFails() throws Exception {
        fleet.start(JOBS, "web1");
        fleet.kill("web1");
        fleet.advanceSeconds(2100);
        fleet.start(JOBS, "web1", "web2");
        fleet.exit(0, 1);
        fleet.advanceSeconds(120);

        assertThat(fleet.published("lock-won", "triggerId")).containsExactly("1970-01-01T01:30Z");
    }

    @Test
    void catchUpIgnoresASlotOutsideTheWindow() throws Exception {
        fleet.start(JOBS, "web1");
        fleet.kill("web1");
        fleet.advanceSeconds(900);
        fleet.start(JOBS.replace("1h", "4m"), "web1");

        assertThat(fleet.runs()).isEmpty();
    }

    @Test
    void catchUpIgnoresANewSchedule() throws Exception {
        fleet.advanceSeconds(900);
        fleet.start(JOBS, "web1");
        fleet.advanceSeconds(10);

        assertThat(fleet.runs()).isEmpty();
    }

    @Test
    void catchUpIgnoresAChangedSchedule() throws Exception {
        fleet.start(JOBS, "web1");
        fleet.kill("web1");
        fleet.advanceSeconds(900);
        fleet.start(JOBS.replace("*/10", "*/6"), "web1");
        fleet.advanceSeconds(10);

        assertThat(fleet.runs()).isEmpty();
    }

    @Test
    void catchUpIgnoresTheTimeInWhichTheScheduleWasRemoved() throws Exception {
        fleet.start(JOBS, "web1");
        fleet.kill("web1");
        fleet.start("indexers: { a: {} }", "web1");
        fleet.advanceSeconds(900);
        fleet.start(JOBS, "web1");
        fleet.advanceSeconds(10);

        assertThat(fleet.runs()).isEmpty();
    }

    @Test
    void catchUpIgnoresSlotsInAPauseThatExpired() throws Exception {
        fleet.start(JOBS, "web1");
        fleet.kill("web1");
        Eventually.answer(fleet.operations().pause("a", new Pause.Order(Duration.ofMinutes(12), "test", "")));
        fleet.advanceSeconds(900);
        fleet.start(JOBS, "web1");
        fleet.advanceSeconds(10);

        assertThat(fleet.runs()).isEmpty();
    }

    @Test
    void catchUpIgnoresSlotsInAPauseThatWasResumed() throws Exception {
        fleet.start(JOBS, "web1");
        fleet.kill("web1");
        Eventually.answer(fleet.operations().pause("a", new Pause.Order(Duration.ofMinutes(60), "test", "")));
        fleet.advanceSeconds(900);
        Eventually.answer(fleet.operations().resume("a"));
        fleet.start(JOBS, "web1");
        fleet.advanceSeconds(10);

        assertThat(fleet.runs()).isEmpty();
    }

    @Test
    void catchUpIgnoresSlotsBeforeAResumeByVersion01() throws Exception {
        fleet.start(JOBS, "web1");
        fleet.kill("web1");
        fleet.advanceSeconds(900);
        // That version stores a resume as a higher pause number, without a time.
        fleet.rewriteLedger("a", text -> new JsonObject(text).put("pause", 2).encode());
        fleet.start(JOBS, "web1");
        fleet.advanceSeconds(10);

        assertThat(fleet.runs()).isEmpty();
    }

    @Test
    void catchUpIgnoresASlotThatWasSkippedDuringARun() throws Exception {
        fleet.start(JOBS, "web1");
        fleet.trigger("web1", "a", "t1");
        fleet.advanceSeconds(600);
        assertThat(fleet.trigger("web1", "a", "1970-01-01T01:10Z")).isEqualTo("skipped held");
        fleet.exit(0, 0);
        fleet.advanceSeconds(60);

        assertThat(fleet.runs()).containsExactly("a@web1#1");
    }

    @Test
    void catchUpRunsASlotThatWasMissedAfterAResume() throws Exception {
        fleet.start(JOBS, "web1");
        Eventually.answer(fleet.operations().pause("a", new Pause.Order(Duration.ofMinutes(60), "test", "")));
        fleet.kill("web1");
        fleet.advanceSeconds(60);
        Eventually.answer(fleet.operations().resume("a"));
        fleet.advanceSeconds(840);
        fleet.start(JOBS, "web1");

        assertThat(fleet.published("lock-won", "triggerId")).containsExactly("1970-01-01T01:10Z");
    }
}
