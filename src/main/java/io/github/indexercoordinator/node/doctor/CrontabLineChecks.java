package io.github.indexercoordinator.node.doctor;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Durations;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.config.Timetable;
import io.github.indexercoordinator.config.crontab.CoordinatorCall;
import io.github.indexercoordinator.config.crontab.CronHost;
import io.github.indexercoordinator.config.crontab.Crontab;
import io.github.indexercoordinator.config.crontab.Invocation;
import io.github.indexercoordinator.config.yaml.InvalidValueException;
import io.github.indexercoordinator.store.StoreConnections;
import io.github.indexercoordinator.trigger.TriggerSlot;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides whether a crontab line overlaps, repeats or displaces the runs of a job, and suggests a remedy that loses no
 * runs.
 */
final class CrontabLineChecks {
    /**
     * The start of the period in which a line's times are compared with a schedule. It is a Friday, so that the first
     * calls of a frequent line include a night and a weekend.
     */
    private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

    private static final Duration SPAN = Duration.ofDays(366);
    private static final int MAX_CALLS = 5000;
    private static final TriggerSlot MINUTE = new TriggerSlot(Duration.ofMinutes(1));
    private static final String SKIPPED_CALL = "; first move any redirection, pipe or later command into the command"
            + " that exec runs, because a skipped call exits 0 without output (docs/migrating-from-cron.md)";

    private final Configuration configuration;
    private final boolean hasSharedStore;
    private final Map<String, Invocation> commands = new HashMap<>();

    /** A crontab line. Its {@code times} are empty for {@code @reboot} and for a schedule that cannot be translated. */
    private record Line(String place, Crontab.Entry entry, Optional<Timetable> times, boolean sleeps) {
        boolean atReboot() {
            return entry.times().equals("@reboot");
        }

        Finding warning(String what, String advice) {
            return Finding.warning(CrontabChecks.SUBJECT, place + " " + what, advice);
        }
    }

    CrontabLineChecks(Configuration configuration) {
        this.configuration = configuration;
        hasSharedStore = StoreConnections.hasSharedStore(configuration);
        for (IndexerSettings job : configuration.indexers().values()) {
            Invocation.of(job).ifPresent(command -> commands.put(job.id(), command));
        }
    }

    List<Finding> of(String place, Crontab.Entry entry, CronHost host) {
        Line line = new Line(place, entry, host.timesOf(entry), host.sleeps(entry));
        List<Invocation> unlocked = Invocation.of(entry, host);
        List<CoordinatorCall> calls =
                line.atReboot() ? List.of() : CoordinatorCall.in(entry, host, configuration.file());
        List<Finding> findings = new ArrayList<>();
        for (IndexerSettings job : configuration.indexers().values()) {
            if (!job.policy().enabled()) {
                continue;
            }
            if (runsCommandOf(job.id(), unlocked)) {
                findings.add(line.warning(
                        "runs the command of " + job.id() + " without its lock",
                        NodeProfile.isStartedByNodes(job) && !line.atReboot()
                                ? removal(line, job)
                                : prefix(line, job)));
            }
            for (CoordinatorCall call : calls) {
                Optional<Finding> finding =
                        job.hasSchedule() ? ofScheduled(line, call, job) : ofUnscheduled(line, call, job);
                finding.ifPresent(findings::add);
            }
        }
        return findings.stream().distinct().toList();
    }

    private Optional<Finding> ofScheduled(Line line, CoordinatorCall call, IndexerSettings job) {
        Optional<String> slot = call.slot().filter(length -> call.jobs().contains(job.id()));
        if (!starts(call, job)) {
            return slot.filter(length -> call.isExec())
                    .map(length -> line.warning(
                            "runs a different command as " + job.id() + ", which can replace or repeat a scheduled run",
                            "if it does different work, give the line a job name of its own; otherwise "
                                    + removal(line, job)));
        }
        try {
            if (slot.isPresent() && sharesSlots(line, new TriggerSlot(Durations.read(slot.get())), job)) {
                return Optional.empty();
            }
        } catch (InvalidValueException | IllegalArgumentException callIsRejected) {
            return Optional.empty();
        }
        // The crontab import creates a separate job for each user's line, even if the commands are equal.
        String exception = call.locksOneJob() && !call.jobs().contains(job.id())
                ? "keep the line if its user, variables or input make it do different work; otherwise "
                : "";
        return Optional.of(
                line.warning("starts " + job.id() + " in addition to its schedule", exception + removal(line, job)));
    }

    private Optional<Finding> ofUnscheduled(Line line, CoordinatorCall call, IndexerSettings job) {
        boolean acceptsSlot = hasSharedStore && !call.followsSleep() && (!call.isExec() || call.locksOneJob());
        if (!acceptsSlot || call.isDeduplicated() || !call.jobs().contains(job.id()) || !starts(call, job)) {
            return Optional.empty();
        }
        return Optional.of(line.warning(
                "can run " + job.id() + " once for each server that has this line",
                "for one run in the fleet, add --slot after " + (call.isExec() ? "exec" : "trigger")
                        + " on every server" + (call.isExec() ? SKIPPED_CALL : "")));
    }

    /**
     * Whether the call starts the job. False for a trigger that follows other work in its line, and for an {@code exec}
     * that runs a different command under the job's lock.
     */
    private boolean starts(CoordinatorCall call, IndexerSettings job) {
        boolean named = call.jobs().contains(job.id());
        if (!call.isExec()) {
            return named && !call.followsWork();
        }
        if (runsCommandOf(job.id(), call.commands())) {
            // Several jobs can have the same command.
            return named || call.jobs().stream().noneMatch(other -> runsCommandOf(other, call.commands()));
        }
        return named
                && !job.hasCommand()
                && !job.hasSchedule()
                && !job.policy().expectSchedules().isEmpty();
    }

    private boolean runsCommandOf(String job, List<Invocation> calls) {
        return calls.stream().anyMatch(call -> call.equals(commands.get(job)));
    }

    private static String removal(Line line, IndexerSettings job) {
        return "remove this call on every server and from any tool that deploys it, because the nodes start the job"
                + (!line.sleeps() && sharesSlots(line, MINUTE, job)
                        ? ""
                        : "; if you need the line's times, add them to the job's schedule, in its scheduleZone");
    }

    /**
     * Returns the advice to prefix the line with {@code exec}. It wraps the command in a shell, so that {@code cd},
     * pipes and redirections also run under the lock.
     */
    private String prefix(Line line, IndexerSettings job) {
        boolean usesSlot = hasSharedStore && !line.atReboot();
        String shell = line.entry().variables().getOrDefault("SHELL", "/bin/sh").endsWith("/sh") ? "sh" : "$SHELL";
        String advice = "on every server, write the line's command as indexer-coordinator exec "
                + (usesSlot ? "-q --slot " : "") + job.id() + " -- " + shell
                + " -c 'COMMAND', with the full path of indexer-coordinator";
        if (line.entry().command().contains("'")) {
            advice += "; first move the command into a script, because it contains single quotes";
        }
        if (line.entry().command().replace("\\%", "").contains("%")) {
            advice += "; keep an unescaped % and its input after the closing quote";
        }
        if (usesSlot && line.sleeps()) {
            advice += "; --slot allows one run per minute, so for more, replace the lines with an @every schedule";
        }
        return advice + " (docs/migrating-from-cron.md)";
    }

    /**
     * Whether each call of the line gets the trigger id of a scheduled run, so that the line causes no additional run.
     */
    private static boolean sharesSlots(Line line, TriggerSlot slot, IndexerSettings job) {
        if (line.times().isEmpty() || !job.hasSchedule()) {
            return false;
        }
        Timetable times = line.times().orElseThrow();
        Timetable schedule = Timetable.of(job).orElseThrow();
        Instant first = times.next(START);
        return Stream.iterate(first, call -> call.isBefore(first.plus(SPAN)), times::next)
                .limit(MAX_CALLS)
                .allMatch(call -> {
                    Instant start = call.minusSeconds(
                            call.getEpochSecond() % slot.length().toSeconds());
                    return slot.id(call)
                            .equals(TriggerSlot.ofScheduled(schedule.next(start.minusSeconds(1)), schedule));
                });
    }
}
