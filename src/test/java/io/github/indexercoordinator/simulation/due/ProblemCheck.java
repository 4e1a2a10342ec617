package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MS;
import static io.github.indexercoordinator.simulation.World.SECOND;
import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.notify.RecordingNotifier;
import io.github.indexercoordinator.monitor.rules.HealthReport;
import io.github.indexercoordinator.simulation.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** Checks that every problem and notification has a real cause, and is resolved only on evidence of recovery. */
final class ProblemCheck {
    /** A report can be based on cached data of about this age. */
    private static final long STALENESS = 30 * SECOND;
    /** With several stores, a run appears in the first store a moment before its command starts. */
    private static final long GRANT_TO_START = 50 * MS;

    /** After this many interruptions in a row, a run is given up and counts as a failure. */
    private static final int MOST_INTERRUPTIONS = 3;

    /** The problems that a node derives from a lock that has expired in the stores that it reaches. */
    private static final Set<String> ABOUT_A_DEAD_RUN = Set.of("interrupted", "exec-failed");

    private final World world;
    private final Facts facts;
    private final ExclusionCheck exclusion;
    private final PauseCheck pauses;
    private final Function<String, IndexerSettings> settings;
    private final boolean healthy;
    /** By node process, the problems that it has shown and not resolved, with the time of their first appearance. */
    private final Map<Host, Map<Problem.Key, Long>> shown = new HashMap<>();
    /** The problems that the notification target believes to be open, with the time of their first appearance. */
    private final Map<Problem.Key, Long> notified = new HashMap<>();

    private final Set<Sighting> everShown = new HashSet<>();
    private final Map<Problem.Key, Long> firstShown = new HashMap<>();
    /** The {@code missed-run} problems that a node last showed because of a store outage, and not of a pause. */
    private final Set<Sighting> missedInOutage = new HashSet<>();

    /** The runs that an {@code interrupted} problem has named. */
    private final Set<String> namedRuns = new HashSet<>();

    private final Map<String, Long> lastHeartbeat = new HashMap<>();
    private final Map<String, Long> lastCancel = new HashMap<>();
    /** Work that must cause a message, and has not yet. */
    private final List<Work> unannounced = new ArrayList<>();

    private record Sighting(Host node, Problem.Key key) {}

    ProblemCheck(
            World world,
            Facts facts,
            ExclusionCheck exclusion,
            PauseCheck pauses,
            Function<String, IndexerSettings> settings,
            boolean healthy) {
        this.settings = settings;
        this.exclusion = exclusion;
        this.pauses = pauses;
        this.world = world;
        this.facts = facts;
        this.healthy = healthy;
    }

    void cancelled(String job) {
        lastCancel.put(job, world.now());
    }

    /** Expects a notification about an abandoned at-most-once run, or about a deployment that did not succeed. */
    void expectMessage(Work work) {
        facts.count(work.abandoned ? "abandoned runs" : "failed deployments");
        unannounced.add(work);
    }

    List<Work> unannounced() {
        unannounced.removeIf(Work::stoppedByOperator);
        return unannounced;
    }

    boolean isNotified(String job) {
        return notified.keySet().stream().anyMatch(key -> key.subject().equals(job));
    }

    void reported(Host node, HealthReport report) {
        lastHeartbeat.put(node.name, world.now());
        Map<Problem.Key, Long> before = shown.computeIfAbsent(node, first -> new LinkedHashMap<>());
        for (Problem problem : report.problems()) {
            if (problem.kind().equals("missed-run") && problem.summary().contains("stores were down")) {
                missedInOutage.add(new Sighting(node, problem.key()));
            } else if (problem.kind().equals("missed-run")) {
                missedInOutage.remove(new Sighting(node, problem.key()));
            }
            if (problem.kind().equals("interrupted")) {
                namedRuns.add(problem.notes().runId());
            }
            if (before.putIfAbsent(problem.key(), startOf(problem)) == null) {
                world.trace("PROBLEM on %s: %s: %s", node.name, problem.kind(), problem.summary());
                firstShown.putIfAbsent(problem.key(), startOf(problem));
                everShown.add(new Sighting(node, problem.key()));
                facts.count("problem: " + problem.kind());
                checkCause(problem);
            }
        }
        for (Problem.Key key : List.copyOf(before.keySet())) {
            if (report.isResolved(key)) {
                world.trace("VANISHED on %s: %s", node.name, key);
                long since = requireNonNull(before.remove(key));
                if (!isReplaced(key, report)) {
                    checkRecovery(node, key, since, "vanished");
                }
                if (!notified.containsKey(key)) {
                    firstShown.remove(key);
                }
            }
        }
    }

    /**
     * The earliest time from which evidence of recovery counts. After an outage, a node can show a problem that has
     * already ended.
     */
    private long startOf(Problem problem) {
        long read = world.now() - STALENESS;
        boolean aboutNode = problem.kind().equals("node-gone");
        return Math.min(
                read,
                problem.since().filter(since -> !aboutNode).map(Host::time).orElse(read));
    }

    /** A missed run is not listed separately while the job is overdue. */
    private static boolean isReplaced(Problem.Key key, HealthReport report) {
        return key.kind().equals("missed-run") && !report.isResolved(new Problem.Key("overdue", key.subject()));
    }

    void sent(Host sender, RecordingNotifier.Message message) {
        Problem problem = message.problem();
        Problem.Key key = problem.key();
        world.trace("MESSAGE %s: %s", message.resolved() ? "resolved" : "opened", key);
        facts.count("messages");
        if (healthy) {
            facts.fault("healthy fleet sent a message", key);
        }
        if (!message.resolved()) {
            notified.putIfAbsent(key, firstShown.getOrDefault(key, startOf(problem)));
            unannounced.removeIf(work -> announces(problem, work));
        } else if (notified.containsKey(key)) {
            firstShown.remove(key);
            long since = requireNonNull(notified.remove(key));
            boolean unseen = !everShown.contains(new Sighting(sender, key));
            if (unseen && facts.lostDataSince(0) && !hasEvidence(key, since)) {
                facts.exception("resolved by a node that had never seen the problem, after a data loss", key);
            } else {
                checkRecovery(sender, key, since, "was sent as resolved");
            }
        }
    }

    private boolean announces(Problem problem, Work work) {
        if (!work.abandoned) {
            return problem.kind().equals("exec-failed");
        }
        // A ledger keeps only the newest abandoned run, so a message about a later one counts too.
        return problem.kind().equals("interrupted")
                && work.countsFor(problem.subject())
                && facts.any(named ->
                        OwnerToken.runId(named.token).equals(problem.notes().runId())
                                && named.startedAt >= work.startedAt);
    }

    private void checkCause(Problem problem) {
        // Configurations differ during a rolling reload. The problem is then shown, but not notified.
        boolean rollout = problem.kind().equals("config-mismatch") && problem.quiet();
        if (healthy && !rollout) {
            facts.fault("healthy fleet raised " + problem.kind(), problem.summary());
        }
        if (problem.kind().equals("overlap") && !exclusion.anyOverlap()) {
            facts.fault("overlap reported although there was none", problem.summary());
        }
        if (problem.kind().equals("interrupted") && !problem.notes().runId().isEmpty()) {
            checkInterrupted(problem);
        }
        if (problem.kind().equals("failing") && !hasFailed(problem.subject())) {
            facts.fault("job reported as failing although none of its runs failed", problem.summary());
        }
    }

    /**
     * Checks only that the named run has started. A node cannot distinguish an interrupted run from a run whose process
     * died just after the grant or could not store the result.
     */
    private void checkInterrupted(Problem problem) {
        Optional<Work> named = facts.works.stream()
                .filter(work ->
                        OwnerToken.runId(work.token).equals(problem.notes().runId()))
                .findFirst();
        if (named.isEmpty()) {
            facts.fault("interrupted names a run that never started", problem.summary());
        }
    }

    private boolean hasFailed(String job) {
        return facts.any(work -> work.countsFor(job) && work.outcome == Work.Outcome.FAILED)
                || facts.works.stream()
                                .filter(work -> work.isRunOf(job) && work.releasedAt == Work.NEVER)
                                .count()
                        >= MOST_INTERRUPTIONS;
    }

    private void checkRecovery(Host node, Problem.Key key, long since, String how) {
        if (!hasEvidence(key, since)) {
            world.after(GRANT_TO_START, () -> checkRecoveryAgain(node, key, since, how));
        }
    }

    private void checkRecoveryAgain(Host node, Problem.Key key, long since, String how) {
        if (hasEvidence(key, since)) {
            return;
        }
        if (key.kind().equals("node-gone") && stoppedCleanlyInSplit(key.subject())) {
            facts.exception("clean stop missed in a split", key.subject());
        } else if (missedInOutage.contains(new Sighting(node, key)) && facts.heartbeatLostSince(since)) {
            facts.exception("missed-run of an outage vanished with the heartbeat that reported it", key.subject());
        } else if (facts.lostDataSince(0) && wasFalseAlarm(key)) {
            facts.exception(key.kind() + " raised in error after a data loss, and withdrawn", key.subject());
        } else if (ABOUT_A_DEAD_RUN.contains(key.kind()) && facts.stores.wereSplit(0, world.now())) {
            facts.exception(key.kind() + " withdrawn because only one side of a split saw the run", key.subject());
        } else {
            facts.fault(key.kind() + " " + how + " without evidence", key.subject());
        }
    }

    private boolean stoppedCleanlyInSplit(String node) {
        return facts.cleanStops.stream()
                .anyMatch(host -> host.name.equals(node) && facts.stores.wereSplit(host.exitedAt(), world.now()));
    }

    /** Whether the problem was caused by a store's loss of state that a node or the deployment later restored. */
    private boolean wasFalseAlarm(Problem.Key key) {
        String subject = key.subject();
        return switch (key.kind()) {
            case "interrupted" ->
                !facts.any(work -> work.countsFor(subject)
                        && work.abandoned
                        && isOpen(work)
                        && namedRuns.contains(OwnerToken.runId(work.token)));
            case "exec-failed" ->
                !facts.any(work -> work.kind == Work.Kind.DEPLOYMENT
                        && !work.isRunning()
                        && work.outcome != Work.Outcome.SUCCEEDED
                        && isOpen(work));
            case "overdue" -> pauses.isPaused(subject) || pauses.wasOrderLost(subject) || ranInTime(subject);
            default -> false;
        };
    }

    /** Whether a run that the store has lost is recent enough for the job not to be overdue now. */
    private boolean ranInTime(String job) {
        long allowed = settings.apply(job)
                        .policy()
                        .expectEvery()
                        .orElse(Duration.ZERO)
                        .multipliedBy(2)
                        .toNanos()
                / 1000;
        return facts.any(work ->
                work.countsFor(job) && work.startedAt + allowed > world.now() && facts.lostDataSince(work.startedAt));
    }

    /**
     * Whether the failure is unresolved. A later successful deployment resolves a failed deployment, and any later
     * completed run of the job resolves other work.
     */
    private boolean isOpen(Work failed) {
        Predicate<Work> replaces = failed.kind == Work.Kind.DEPLOYMENT
                ? work -> work.kind == Work.Kind.DEPLOYMENT && work.outcome == Work.Outcome.SUCCEEDED
                : work -> work.countsFor(failed.jobs.get(0)) && work.completed();
        return !facts.any(replaces.and(work -> work.startedAt > failed.startedAt));
    }

    private boolean hasEvidence(Problem.Key key, long since) {
        String subject = key.subject();
        Predicate<Work> recent = work -> work.countsFor(subject) && work.endedAt >= since;
        return switch (key.kind()) {
            case "failing" -> succeeded(work -> work.countsFor(subject), since);
            case "interrupted" -> facts.any(recent.and(Work::completed));
            case "overdue", "missed-run" ->
                facts.any(recent) || lastCancel.getOrDefault(subject, Long.MIN_VALUE) >= since;
            case "exec-failed" -> succeeded(work -> work.kind == Work.Kind.DEPLOYMENT, since);
            case "node-gone" -> lastHeartbeat.getOrDefault(subject, Long.MIN_VALUE) >= since;
            default -> true;
        };
    }

    /** Whether any matching work has succeeded since the given time, or the last one to complete was a success. */
    private boolean succeeded(Predicate<Work> relevant, long since) {
        return facts.any(relevant.and(work -> work.outcome == Work.Outcome.SUCCEEDED && work.endedAt >= since))
                || facts.works.stream()
                        .filter(relevant.and(Work::completed))
                        .max(Comparator.comparingLong(work -> work.endedAt))
                        .filter(work -> work.outcome == Work.Outcome.SUCCEEDED)
                        .isPresent();
    }
}
