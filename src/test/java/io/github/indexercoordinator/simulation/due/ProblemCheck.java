package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MS;
import static io.github.indexercoordinator.simulation.World.SECOND;
import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.notify.RecordingNotifier;
import io.github.indexercoordinator.monitor.rules.HealthReport;
import io.github.indexercoordinator.monitor.rules.Resolution;
import io.github.indexercoordinator.simulation.Exemption;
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

    boolean isOutageNotified() {
        return notified.keySet().stream().anyMatch(key -> key.kind().equals("store-down"));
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
        if (healthy && !isAboutMysqlOutage(problem)) {
            facts.fault("healthy fleet sent a message", key);
        }
        if (!message.resolved()) {
            if (problem.kind().equals("interrupted")) {
                namedRuns.add(problem.notes().runId());
            }
            notified.putIfAbsent(key, firstShown.getOrDefault(key, startOf(problem)));
            unannounced.removeIf(work -> announces(problem, work));
        } else if (notified.containsKey(key)) {
            firstShown.remove(key);
            long since = requireNonNull(notified.remove(key));
            boolean unseen = !everShown.contains(new Sighting(sender, key));
            // A node is remembered by its last heartbeat, which precedes the problem.
            long storedAt = key.kind().equals("node-gone") ? lastHeartbeat.getOrDefault(key.subject(), since) : since;
            Optional<Store.DataLoss> loss =
                    facts.stores.lossOf(storedAt, world.now()).filter(any -> unseen && !hasEvidence(key, since));
            boolean claimsRecovery = message.resolution().equals(Optional.of(Resolution.RECOVERED));
            Optional<String> cancel =
                    failureHiddenFromCancel(key).filter(any -> !claimsRecovery && !hasEvidence(key, since));
            if (!facts.exempts(Exemption.PROBLEM_MISSING_AFTER_DATA_LOSS, key, loss)
                    && !facts.exempts(Exemption.RESULT_REPLACED_BY_CANCEL, key, cancel)) {
                checkRecovery(sender, key, since, "was sent as resolved");
            }
        }
    }

    /** Why {@code cancel} took a failed run for a running one: its result was only in a store that was down by then. */
    private Optional<String> failureHiddenFromCancel(Problem.Key key) {
        Long cancelledAt = lastCancel.get(key.subject());
        if (cancelledAt == null
                || facts.stores.grantor().isEmpty()
                || !key.kind().equals("failing")) {
            return Optional.empty();
        }
        long ttl = settings.apply(key.subject()).ttl().toMillis() * MS;
        return facts.works.stream()
                .filter(work -> work.countsFor(key.subject()) && work.outcome == Work.Outcome.FAILED)
                .filter(work -> work.endedAt < cancelledAt && cancelledAt < work.endedAt + ttl)
                .flatMap(work -> facts.stores.unusable(work.endedAt, work.endedAt + Facts.WRITE_TIME).stream())
                .flatMap(missed ->
                        facts.stores.unusable(cancelledAt, cancelledAt).filter(down -> down != missed).stream())
                .map(down -> "only " + down + " had the result, and was down for the cancel")
                .findFirst();
    }

    /** An outage of a MySQL that grants the locks is the only fault of a healthy history, and only delays runs. */
    private boolean isAboutMysqlOutage(Problem problem) {
        return problem.key().equals(new Problem.Key("store-down", "mysql"))
                && facts.stores
                        .grantor()
                        .filter(mysql -> mysql.wasUnusable(0, world.now()))
                        .isPresent();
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
        if (healthy && !rollout && !isAboutMysqlOutage(problem)) {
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
     * Checks only that the named run has started, because a node cannot distinguish an interrupted run from one that
     * could not store its result.
     */
    private void checkInterrupted(Problem problem) {
        Optional<Work> named = facts.works.stream()
                .filter(work ->
                        OwnerToken.runId(work.token).equals(problem.notes().runId()))
                .findFirst();
        Optional<String> crash = facts.nodeHosts.stream()
                .filter(host -> !host.isAlive() && !facts.cleanStops.contains(host))
                .filter(host -> host.hasIssued(problem.notes().runId()))
                .map(host -> host.name + " crashed with this grant")
                .findFirst();
        if (named.isEmpty() && !facts.exempts(Exemption.CRASH_BEFORE_THE_COMMAND, problem.summary(), crash)) {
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
        Optional<?> heartbeatLoss =
                facts.heartbeatLossSince(since).filter(any -> missedInOutage.contains(new Sighting(node, key)));
        if (!facts.exempts(Exemption.CHANGE_IN_UNREACHABLE_STORE, key, missedCleanStop(key))
                && !facts.exempts(Exemption.MISSED_RUN_UNREPORTED_IN_OUTAGE, key, heartbeatLoss)
                && !(wasFalseAlarm(key) && explainsFalseAlarm(key))) {
            facts.fault(key.kind() + " " + how + " without evidence", key.subject());
        }
    }

    private boolean explainsFalseAlarm(Problem.Key key) {
        List<Work> concerned = facts.works.stream()
                .filter(work -> key.kind().equals("exec-failed")
                        ? work.kind == Work.Kind.DEPLOYMENT
                        : work.countsFor(key.subject()))
                .filter(work -> !key.kind().equals("interrupted") || namedRuns.contains(OwnerToken.runId(work.token)))
                .toList();
        Optional<Store.DataLoss> loss = concerned.stream()
                .flatMap(work -> facts.lossOf(work).stream())
                .findFirst()
                .or(() -> pauses.lossOfOrder(key.subject())
                        .filter(any -> key.kind().equals("overdue")));
        Optional<String> lateResult = concerned.stream()
                .filter(work -> work.completed() && !key.kind().equals("overdue"))
                .flatMap(work -> facts.stores.unusable(work.endedAt, work.endedAt + Facts.WRITE_TIME).stream())
                .map(store -> store + " missed the result")
                .findFirst();
        return facts.exempts(Exemption.FALSE_PROBLEM_AFTER_DATA_LOSS, key, loss)
                || facts.exempts(Exemption.RESULT_STORED_AFTER_REPORT, key, lateResult);
    }

    /** With Redis and MySQL, a store that was unusable when the node of a {@code node-gone} problem stopped cleanly. */
    private Optional<String> missedCleanStop(Problem.Key key) {
        return facts.cleanStops.stream()
                .filter(host -> key.kind().equals("node-gone") && host.name.equals(key.subject()))
                .filter(host -> facts.stores.grantor().isPresent())
                .flatMap(host -> facts.stores.unusable(host.exitedAt(), host.exitedAt()).stream())
                .map(store -> store + " missed the stop")
                .findFirst();
    }

    /** Whether what the problem reported has not happened. */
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
            case "overdue" ->
                pauses.isPaused(subject) || pauses.lossOfOrder(subject).isPresent() || ranInTime(subject);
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
        return facts.any(work -> work.countsFor(job)
                && work.startedAt + allowed > world.now()
                && facts.lossOf(work).isPresent());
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
