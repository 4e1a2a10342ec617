package io.github.indexercoordinator.chaos;

import io.github.indexercoordinator.chaos.Triggers.Accepted;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks the runs that the commands recorded against the guarantees. The nodes' logs are used only to excuse triggers
 * and runs that a node refused, skipped or gave up.
 *
 * @param runs the runs of all jobs, in order of their start times
 */
record Checker(List<RecordedRun> runs, List<String> log) {
    private static final long MINUTE = 60_000_000;
    private static final String FREED_EARLY = "freed the locks of a run that died with this node's previous process";
    private static final Pattern REFUSED = skipped("unavailable|draining|given-up|not-eligible");
    private static final Pattern HELD = skipped("held");
    /** Always has three fractional digits, like the log, so that times can be compared as text. */
    private static final DateTimeFormatter LOG_TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private static Pattern skipped(String reasons) {
        return Pattern.compile("msg=skipped .*triggerId=(\\S+) .*reason=(" + reasons + ")\\b");
    }

    /** The violations that a later run cannot fix, such as overlaps. */
    List<String> unsafeRuns() {
        List<String> found = new ArrayList<>();
        for (int i = 0; i < runs.size(); i++) {
            RecordedRun run = runs.get(i);
            List<RecordedRun> earlier = runs.subList(0, i);
            for (RecordedRun other : earlier) {
                conflict(other, run).ifPresent(what -> found.add(what + ": " + other + " and " + run));
            }
            long concurrent = earlier.stream()
                    .filter(other -> other.process().equals(run.process()) && other.activeAt(run.start()))
                    .count();
            if (concurrent >= Rig.MAX_RUNS) {
                found.add("maxRuns exceeded: " + run);
            }
            if (run.job() == Job.BACKUP && !run.process().startsWith("web1:")) {
                found.add("ran on the wrong node: " + run);
            }
        }
        long followUps = runsOf(Job.REPORT).filter(run -> run.attempt() == 1).count();
        if (followUps > runsOf(Job.IMPORT).filter(RecordedRun::succeeded).count()) {
            found.add("more follow-ups than successes: " + followUps);
        }
        return found;
    }

    private static Optional<String> conflict(RecordedRun first, RecordedRun second) {
        boolean sameJob = first.job() == second.job();
        if (first.job().excludes(second.job()) && first.activeAt(second.start())) {
            return Optional.of("overlap");
        }
        if (sameJob && second.fence() <= first.fence()) {
            return Optional.of("fencing token did not increase");
        }
        if (sameJob && first.job() == Job.MAIL && first.triggerId().equals(second.triggerId())) {
            return Optional.of("repeated despite onInterrupt: fail");
        }
        return Optional.empty();
    }

    /** Accepted triggers that were neither refused later nor covered by a run. */
    List<String> lostTriggers(List<Accepted> accepted) {
        Set<String> refused = triggerIds(REFUSED);
        Set<String> held = triggerIds(HELD);
        return accepted.stream()
                .filter(trigger -> !refused.contains(trigger.id()))
                .filter(trigger -> runsOf(trigger.job()).noneMatch(run -> answers(run, trigger)))
                .filter(trigger -> !(held.contains(trigger.id()) && skippedDuringRelease(trigger)))
                .filter(trigger -> !givenUpSince(trigger.job(), trigger.at()))
                .map(trigger -> "accepted but never run: " + trigger)
                .distinct()
                .toList();
    }

    private static boolean answers(RecordedRun run, Accepted trigger) {
        long decisive = trigger.job().queues() ? run.start() : run.last();
        return decisive > trigger.at() && (run.completed() || run.job() == Job.MAIL);
    }

    /** With whenBusy: skip, a finished run covers triggers until its lock is released, which a fault can delay. */
    private boolean skippedDuringRelease(Accepted trigger) {
        return !trigger.job().queues()
                && newest(runsOf(trigger.job()).filter(run -> run.start() < trigger.at()))
                        .filter(RecordedRun::completed)
                        .isPresent();
    }

    /** The retry or dependent run that the newest import still needs. */
    Optional<String> missingFollowUp() {
        return newest(runsOf(Job.IMPORT))
                .filter(run -> !givenUpSince(Job.IMPORT, run.start()))
                .flatMap(this::missingAfter);
    }

    private Optional<String> missingAfter(RecordedRun run) {
        if (!run.succeeded()) {
            return Optional.of("never retried: " + run);
        }
        boolean followed = runsOf(Job.REPORT).anyMatch(report -> report.start() > run.last() && report.completed());
        return followed || givenUpSince(Job.REPORT, run.last())
                ? Optional.empty()
                : Optional.of("no dependent run after: " + run);
    }

    /** The minutes in the given period in which the scheduled job did not run, either on time or as a catch-up. */
    List<String> lostSlots(long from, long until) {
        List<String> found = new ArrayList<>();
        for (long minute = from / MINUTE + 1; minute <= until / MINUTE; minute++) {
            long slot = minute * MINUTE;
            if (runsOf(Job.TICK).noneMatch(run -> run.last() >= slot && run.start() < slot + MINUTE)) {
                found.add("slot never run: " + Instant.ofEpochMilli(slot / 1000));
            }
        }
        return found;
    }

    /**
     * Reports a fleet that completed no triggered run. A fleet that refuses every trigger violates no other rule, but
     * must not pass.
     */
    Optional<String> noProgress() {
        return runs.stream().anyMatch(run -> run.completed() && Job.TRIGGERED.contains(run.job()))
                ? Optional.empty()
                : Optional.of("no triggered run completed");
    }

    String summary() {
        String perJob = Job.ALL.stream()
                .map(job -> job.id() + " " + runsOf(job).count())
                .collect(Collectors.joining(", "));
        long interrupted = runs.stream().filter(run -> !run.completed()).count();
        long freed = log.stream().filter(line -> line.contains(FREED_EARLY)).count();
        return "runs: %d (%s); interrupted: %d; freed early by a restarted node: %d; triggers refused: %d"
                .formatted(
                        runs.size(),
                        perJob,
                        interrupted,
                        freed,
                        triggerIds(REFUSED).size());
    }

    private Stream<RecordedRun> runsOf(Job job) {
        return runs.stream().filter(run -> run.job() == job);
    }

    private static Optional<RecordedRun> newest(Stream<RecordedRun> some) {
        return some.max(Comparator.comparingLong(RecordedRun::start));
    }

    /**
     * Whether a run of the job was given up or abandoned since this time. It compares times instead of trigger ids,
     * because the log names only the newest trigger that a run covered.
     */
    private boolean givenUpSince(Job job, long time) {
        String since = "ts=" + LOG_TIME.format(Instant.ofEpochMilli(time / 1000));
        return log.stream()
                .filter(line -> line.contains(" reason=given-up") || line.contains(" abandoned=true"))
                .anyMatch(line -> line.contains(" indexer=" + job.id() + " ") && line.compareTo(since) > 0);
    }

    private Set<String> triggerIds(Pattern answer) {
        return log.stream()
                .map(answer::matcher)
                .filter(Matcher::find)
                .map(matcher -> matcher.group(1))
                .collect(Collectors.toSet());
    }
}
