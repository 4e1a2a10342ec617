package io.github.indexercoordinator.monitor.status;

import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.snapshot.SignOfLife;
import io.github.indexercoordinator.monitor.status.TextTable.Cell;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Help.Ansi.Style;

/**
 * Formats the jobs of a report as a table. A deployment holds every job's lock, so the table ignores that holder and
 * shows each job's own state.
 */
final class JobTable {
    private final List<JobReport> jobs;
    private final Instant now;
    private final Set<String> overdue;
    private final StatusReport.Outlook outlook;
    private final boolean coloured;
    private final boolean showsLeases;

    JobTable(StatusReport report, boolean coloured, boolean showsLeases) {
        this.coloured = coloured;
        this.showsLeases = showsLeases;
        outlook = report.outlook();
        jobs = report.jobs();
        now = report.at();
        overdue = report.problems().stream()
                .filter(problem -> problem.is(ProblemKind.OVERDUE))
                .map(Problem::subject)
                .collect(Collectors.toSet());
    }

    List<String> lines() {
        boolean hasNext = jobs.stream().anyMatch(job -> next(job).isPresent());
        List<String> titles = new ArrayList<>(List.of("JOB", "STATE"));
        if (hasNext) {
            titles.add("NEXT (" + ZoneId.systemDefault().getId() + ")");
        }
        titles.add("LAST RUN");
        TextTable table = new TextTable(coloured);
        table.head(titles.toArray(String[]::new));
        for (JobReport job : jobs) {
            List<Cell> row = new ArrayList<>(List.of(Cell.plain(job.name()), state(job)));
            if (hasNext) {
                row.add(Cell.plain(next(job).orElse("-")));
            }
            row.add(Cell.plain(details(job)));
            table.row(row.toArray(Cell[]::new));
        }
        return table.wrappedLines();
    }

    /** The time of the next scheduled run. Without one, the time at which a run is expected, prefixed with a tilde. */
    private Optional<String> next(JobReport job) {
        return job.fields()
                .instant("nextScheduledAt")
                .map(slot -> TimeText.clock(slot, now))
                .or(() -> job.fields()
                        .instant("nextExpectedAt")
                        .or(() -> Optional.ofNullable(outlook.expectedRuns().get(job.name())))
                        .map(due -> "~" + TimeText.clock(due, now)));
    }

    private Cell state(JobReport job) {
        String state = stateName(job);
        return switch (state) {
            case "idle" -> overdue.contains(job.name()) ? new Cell("overdue", Style.fg_red) : Cell.plain(state);
            case "running" -> new Cell(state, Style.fg_green);
            case "failing" -> new Cell(state, Style.fg_red);
            default -> new Cell(state, Style.fg_yellow);
        };
    }

    private String stateName(JobReport job) {
        if (job.isDisabled() && (!job.isHeld() || outlook.isDeploying(job))) {
            return "disabled";
        }
        if (!job.isCurrent() && job.hasEnded() && job.fields().text("state").equals("running")) {
            return "unknown"; // A 1.2.0 node reports this while it cannot release the lock of its last run.
        }
        if (!outlook.isDeploying(job)) {
            return job.fields().flag("stopping") ? "stopping" : job.fields().text("state");
        }
        if (job.fields().object("paused").isPresent()) {
            return "paused";
        }
        if (job.fields().object("waiting").isPresent()) {
            return "waiting";
        }
        return job.isFailing() ? "failing" : "idle";
    }

    private String details(JobReport job) {
        List<String> parts = new ArrayList<>(List.of(lastRun(job)));
        job.maintenanceSession()
                .ifPresent(id -> parts.add("waiting for table maintenance in MySQL session " + id
                        + ", which the node does not interrupt"));
        if (job.fields().flag("retryPending") && (!job.isHeld() || outlook.isDeploying(job))) {
            parts.add("a retry is pending");
        }
        queued(job).or(() -> otherHolder(job)).ifPresent(parts::add);
        job.fields().object("paused").map(JobTable::pause).ifPresent(parts::add);
        if (job.isDisabled() && job.fields().text("state").equals("waiting")) {
            parts.add("the pending run starts when the job is enabled");
        } else if (job.isDisabled() && !stateName(job).equals("disabled")) {
            parts.add("disabled");
        }
        lease(job).ifPresent(parts::add);
        if (job.fields().flag("removed")) {
            parts.add("not in this configuration");
        }
        return String.join("; ", parts);
    }

    private String lastRun(JobReport job) {
        RunOutcome outcome = RunOutcome.decode(job.ofLastRun("outcome"), job.ofLastRun("detail"));
        if (job.lastRun().isEmpty() || outcome.neverStarted()) {
            return job.isCurrent() ? "no run recorded" : "unknown";
        }
        JsonFields run = job.lastRun().get();
        RunKind kind = job.lastRunKind();
        Instant start = run.instant("startedAt").orElse(Instant.EPOCH);
        String where = " on " + run.text("node");
        if (!kind.countsAsResult()) {
            String holder = kind == RunKind.HOLD ? RunKind.program(run.text("source")) : kind.description();
            return "locked by " + holder + where + " " + ago(start);
        }
        String exec = kind == RunKind.EXEC ? "exec " : "";
        if (outcome.isRecorded()) {
            Instant end = run.instant("endedAt").orElse(Instant.EPOCH);
            if (outcome.equals(RunOutcome.INTERRUPTED) && !end.isAfter(start)) { // The run's real end time is unknown.
                return exec + result(job, outcome) + where + ", started " + ago(start);
            }
            return exec + result(job, outcome) + (outcome.succeeded() ? "" : where) + " " + ago(end) + ", took "
                    + TimeText.fine(run.millis("durationMs").orElse(Duration.between(start, end)));
        }
        String started = exec + "started" + where + " " + ago(start);
        return job.isHeldByLastRun()
                ? started
                : started + (job.isCurrent() ? "; no result was recorded" : "; current state unknown");
    }

    private static String result(JobReport job, RunOutcome outcome) {
        String detail = job.ofLastRun("detail");
        if (outcome.equals(RunOutcome.REVOKED) && !detail.isEmpty()) {
            return outcome.text() + " (by " + detail + ")";
        }
        // The reason for a failure is already shown in the list of problems.
        return outcome.text() + (detail.isEmpty() || job.isFailing() ? "" : " (" + detail + ")");
    }

    /** Describes the queued run and what blocks it, if there is one. */
    private Optional<String> queued(JobReport job) {
        String blocker = outlook.isDeploying(job) ? "" : job.fields().text("blockedBy");
        return job.fields().object("waiting").map(waiting -> {
            String trigger = waiting.text("triggerId");
            return (trigger.isEmpty() ? "one more run" : "trigger " + trigger) + " queued"
                    + waiting.instant("since").map(at -> " for " + since(at)).orElse("")
                    + (blocker.isEmpty() ? "" : "; behind " + blocker);
        });
    }

    private Optional<String> otherHolder(JobReport job) {
        if (!job.isHeld() || job.isHeldByLastRun() || job.fields().flag("stopping") || outlook.isDeploying(job)) {
            return Optional.empty();
        }
        return Stream.of("blockedBy", "holder", "holderOwner")
                .map(job.fields()::text)
                .filter(holder -> !holder.isEmpty())
                .findFirst()
                .map(holder -> "locked by " + holder);
    }

    private static String pause(JsonFields pause) {
        return "paused by " + pause.text("by") + " for " + remaining(pause).orElse("?")
                + (pause.text("reason").isEmpty() ? "" : ": " + pause.text("reason"));
    }

    /**
     * Describes the lease. Missed heartbeats are shown even if leases are not, because the job may no longer be
     * running.
     */
    private Optional<String> lease(JobReport job) {
        if (job.isLeftToExpire()) {
            return remaining(job.fields()).map(left -> "its lock expires in " + left);
        }
        Optional<SignOfLife> sign = job.signOfLife();
        if (!showsLeases || !job.isHeld()) {
            return sign.filter(seen -> !seen.alive() && !outlook.isDeploying(job))
                    .map(SignOfLife::text);
        }
        return Optional.of(
                remaining(job.fields()).map(left -> "lease expires in " + left).orElse("the lock has no expiry")
                        + sign.map(seen -> ", " + seen.text()).orElse(""));
    }

    private static Optional<String> remaining(JsonFields lockOrPause) {
        return lockOrPause.millis("remainingMs").map(TimeText::atMost);
    }

    private String ago(Instant moment) {
        return moment.plusSeconds(1).isAfter(now) ? "just now" : since(moment) + " ago";
    }

    private String since(Instant moment) {
        return TimeText.of(Duration.between(moment, now));
    }
}
