package io.github.indexercoordinator.magento.watch;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.rules.Subjects;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What the nodes know about Magento's cron, and the faults that follow from it. Has no side effects.
 *
 * @param jobs by job code, the jobs that have failed or were missed recently
 */
record CronHealth(CronActivity activity, Map<String, CronStreak> jobs) {
    static final CronHealth NONE = new CronHealth(CronActivity.NONE, Map.of());

    /** Limited because a node's heartbeat has room for only about a dozen problems of all kinds. */
    private static final int MAX_LISTED_JOBS = 5;
    /** The lock store's clock decides whether a problem has expired, and may be behind the database's. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(5);

    CronHealth merge(CronHealth other) {
        Map<String, CronStreak> merged = new TreeMap<>(jobs);
        other.jobs.forEach((job, streak) -> merged.merge(job, streak, CronStreak::merge));
        return new CronHealth(activity.merge(other.activity), merged);
    }

    /**
     * Adds a reading of the table.
     *
     * @param suspendedAt the newest known moment of a deployment or of maintenance mode, or the epoch
     */
    CronHealth after(CronSchedule table, Instant suspendedAt) {
        CronActivity next = activity.after(table, suspendedAt);
        Map<String, CronStreak> streaks = new TreeMap<>(jobs);
        table.rows().forEach(rows -> streaks.putIfAbsent(rows.job(), CronStreak.NONE));
        streaks.replaceAll((job, streak) -> streak.after(table, job, next.completeSince()));
        Instant forgotten = table.at().minus(CronStreak.REMEMBERED);
        streaks.values().removeIf(streak -> streak.lastFailure().isBefore(forgotten));
        return new CronHealth(next, streaks);
    }

    /** The faults as of the newest reading. */
    List<Problem> faults(Predicate<String> ignored) {
        List<Problem> faults = new ArrayList<>();
        if (activity.isStalled()) {
            faults.add(stalled());
        }
        List<Problem> ofJobs = jobs.entrySet().stream()
                .filter(job -> !ignored.test(job.getKey()) && isReported(job.getValue()))
                .sorted(Comparator.comparing(job -> job.getValue().firstFailure()))
                .map(job -> ofJob(job.getKey(), job.getValue()))
                .toList();
        faults.addAll(ofJobs.stream().limit(MAX_LISTED_JOBS).toList());
        if (ofJobs.size() > MAX_LISTED_JOBS) {
            faults.add(summarize(ofJobs.subList(MAX_LISTED_JOBS, ofJobs.size())));
        }
        return faults;
    }

    private boolean isReported(CronStreak streak) {
        return (streak.isFailing() || streak.keepsBeingMissed())
                && activity.readAt().isBefore(streak.expiry().plus(CLOCK_TOLERANCE));
    }

    static Problem unreadable(String reason) {
        return Problem.critical(
                ProblemKind.MAGENTO_CRON,
                "cron_schedule",
                "magento.monitorCron cannot read Magento's cron_schedule table: " + reason,
                "Point mysql.uri at Magento's database, and grant SELECT on cron_schedule.");
    }

    private Problem stalled() {
        return Problem.critical(
                        ProblemKind.MAGENTO_CRON,
                        Subjects.CRON,
                        "Magento's cron has started no job for at least " + CronActivity.IDLE_LIMIT.toMinutes()
                                + " minutes.",
                        "Check that a crontab calls bin/magento cron:run, and run that line by hand to see its error.")
                .withSince(activity.idleSince());
    }

    private static Problem ofJob(String job, CronStreak streak) {
        String finding = streak.isFailing()
                ? "has failed at least 3 times in a row."
                : "keeps being missed, and has not succeeded for at least an hour.";
        String remedy = streak.isFailing()
                ? "Look for the job in Magento's var/log/cron.log."
                : "Look for a slow or killed job with the status running in cron_schedule.";
        return Problem.warning(
                        ProblemKind.MAGENTO_CRON,
                        job,
                        "Magento's cron job " + job + " " + finding,
                        remedy + " To ignore the job, add it to magento.ignoreCronJobs.")
                .withSince(streak.firstFailure())
                .withOutput(streak.message())
                .withExpiry(streak.expiry());
    }

    private static Problem summarize(List<Problem> faults) {
        String names =
                faults.stream().limit(MAX_LISTED_JOBS).map(Problem::subject).collect(Collectors.joining(", "));
        return Problem.warning(
                        ProblemKind.MAGENTO_CRON,
                        Subjects.MORE_CRON_JOBS,
                        "More of Magento's cron jobs fail or keep being missed (%d): %s%s"
                                .formatted(
                                        faults.size(), names, faults.size() > MAX_LISTED_JOBS ? " and others." : "."),
                        "Look for rows with the status error or missed in cron_schedule.")
                .withSince(faults.get(0).since().orElseThrow())
                .withExpiry(faults.stream()
                        .flatMap(fault -> fault.notes().expiresAt().stream())
                        .max(Instant::compareTo)
                        .orElseThrow());
    }
}
