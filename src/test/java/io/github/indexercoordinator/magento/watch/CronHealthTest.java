package io.github.indexercoordinator.magento.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the cron health rules on a simulated {@code cron_schedule} table, from which old rows are deleted as in
 * Magento.
 */
final class CronHealthTest {
    private static final int DAY = 24 * 60;

    private record Run(String job, String status, Instant at) {}

    private final List<Run> table = new ArrayList<>();
    private Instant now = Instant.parse("2027-01-04T03:00:00Z");
    private Instant suspendedAt = Instant.EPOCH;
    private boolean cronWorks = true;
    private CronHealth health = CronHealth.NONE;

    private void record(String job, String status) {
        table.add(new Run(job, status, now));
    }

    private void pass(int minutes) {
        for (int left = minutes; left > 0; left -= 10) {
            now = now.plus(Duration.ofMinutes(Math.min(10, left)));
            if (cronWorks) {
                record("other", "success");
                table.removeIf(run -> run.at()
                        .isBefore(now.minus(Duration.ofHours(run.status().equals("success") ? 1 : 72))));
            }
            read();
        }
    }

    private void read() {
        List<CronSchedule.Rows> rows = new ArrayList<>();
        for (List<Run> runs : table.stream()
                .collect(Collectors.groupingBy(run -> run.job() + " " + run.status()))
                .values()) {
            Run last = runs.get(runs.size() - 1);
            rows.add(new CronSchedule.Rows(
                    last.job(),
                    last.status(),
                    runs.stream().map(Run::at).toList(),
                    last.status().equals("missed") ? Optional.empty() : Optional.of(last.at()),
                    "SMTP is down"));
        }
        health = health.after(new CronSchedule(now, rows), suspendedAt);
    }

    private void runs(String statuses, int minutesApart) {
        for (String status : statuses.split(" ", -1)) {
            record("mail", status);
            pass(minutesApart);
        }
    }

    private List<Problem> faults() {
        return health.faults(job -> false);
    }

    private String subjects() {
        return faults().stream().map(Problem::subject).collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "error error, 1, ''",
        "error error error, 1, mail",
        "error error error success, 1, ''",
        "error missed error missed error, 1, mail",
        "error error error running, 1, mail",
        "error error running, 1, ''",
        "error error error success, 360, ''",
        "error success error success error, 360, ''",
        "error error error, 1440, mail",
        "error error error, 10080, mail",
        "missed missed missed missed missed, 10, ''",
        "missed missed, 1440, ''",
        "missed success missed success missed, 360, ''",
        "missed missed missed, 30, mail",
        "running missed missed missed, 30, mail",
        "missed missed missed error, 30, mail",
        "missed missed missed success, 30, ''"
    })
    void cronResultsAreJudgedAcrossTableCleanups(String statuses, int minutesApart, String reported) {
        runs(statuses, minutesApart);
        assertThat(subjects()).isEqualTo(reported);
    }

    @Test
    void cronErrorMessageIsInTheOutputButNotInTheSummary() {
        runs("error error error", 1);
        assertThat(faults()).singleElement().satisfies(fault -> {
            assertThat(fault.output()).isEqualTo("SMTP is down");
            assertThat(fault.summary() + fault.remedy()).doesNotContain("SMTP");
        });
        assertThat(health.faults("mail"::equals)).isEmpty();
    }

    @Test
    void oldCronErrorsAreIgnoredIfALaterSuccessMayHaveBeenDeleted() {
        runs("error error error success", 360);
        health = CronHealth.NONE;
        pass(30);
        assertThat(subjects()).isEmpty();
    }

    @Test
    void nodeThatMissedACronSuccessGetsItFromAMerge() {
        runs("error error error", 360);
        CronHealth outdated = health;
        runs("success", 360);
        assertThat(outdated.merge(health)).isEqualTo(health.merge(outdated));
        health = outdated.merge(health);
        read();
        assertThat(subjects()).isEmpty();
    }

    @Test
    void problemOfACronJobThatNoLongerRunsExpires() {
        runs("error error error", 1);
        Instant expiry = faults().get(0).notes().expiresAt().orElseThrow();
        table.clear();
        pass(3 * DAY);
        assertThat(now).isAfter(expiry);
        assertThat(subjects()).isEqualTo("mail");
        pass(10);
        assertThat(subjects()).isEmpty();
        pass(35 * DAY);
        assertThat(health.jobs()).isEmpty();
    }

    @Test
    void cronStallEndsOnlyWhenAJobStarts() {
        runs("running", 1);
        cronWorks = false;
        pass(14);
        assertThat(subjects()).isEmpty();
        pass(1);
        assertThat(subjects()).isEqualTo("cron");
        table.clear();
        suspendedAt = now;
        pass(1);
        assertThat(subjects()).isEqualTo("cron");
        cronWorks = true;
        pass(1);
        assertThat(subjects()).isEmpty();
    }

    @Test
    void stallIsNotReportedDuringOrShortlyAfterADeployment() {
        pass(1);
        cronWorks = false;
        suspendedAt = now.plus(Duration.ofMinutes(40));
        pass(44);
        assertThat(subjects()).isEmpty();
        pass(1);
        assertThat(subjects()).isEqualTo("cron");
    }

    @Test
    void stallOfAnEmptyCronTableCountsFromTheFirstRead() {
        cronWorks = false;
        read();
        pass(14);
        assertThat(subjects()).isEmpty();
        pass(1);
        assertThat(subjects()).isEqualTo("cron");
    }

    @Test
    void manyFailingJobsAreSummarized() {
        for (int minute = 0; minute < 3; minute++) {
            "abcdefg".chars().forEach(job -> record(Character.toString(job), "error"));
            pass(1);
        }
        assertThat(subjects()).isEqualTo("a b c d e cron_jobs");
        assertThat(faults().get(5).summary()).endsWith("(2): f, g.");
    }

    @Test
    void cronRecordsSurviveJsonAndMalformedRecordsAreRejected() {
        runs("error success missed error", 1);
        assertThat(health.jobs().values())
                .singleElement()
                .satisfies(streak -> assertThat(CronStreak.fromJson(
                                new JsonObject(streak.toJson().encode())))
                        .contains(streak));
        assertThat(CronActivity.fromJson(health.activity().toJson())).contains(health.activity());
        assertThat(CronStreak.fromJson(CronStreak.NONE.toJson().put("settled", Long.MAX_VALUE)))
                .isEmpty();
        assertThat(CronActivity.fromJson(new JsonObject())).isEmpty();
    }
}
