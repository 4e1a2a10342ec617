package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.ShortOutput;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A summary of a job's recent runs. It is kept in the ledger, so health checks need no event history. Mutual exclusion
 * does not depend on it. Times count from 1970, and are 0 if unknown.
 *
 * @param startedAtMillis when the last run that {@linkplain RunInfo#countsAsResult counts as a result} started
 * @param endedAtMillis when that run ended
 * @param completedAtMillis when such a run last succeeded or failed. A run that was cut short does not change this
 *     time.
 * @param succeededAtMillis when a job run last succeeded
 * @param durations the durations of the last successful job runs, the newest first. Until a job run has succeeded,
 *     those of {@code exec} are used.
 * @param failures up to three nodes whose last run of this job failed, the newest first
 */
public record RunStats(
        long startedAtMillis,
        long endedAtMillis,
        long completedAtMillis,
        long succeededAtMillis,
        List<Duration> durations,
        List<NodeFailure> failures) {
    public static final RunStats NONE = new RunStats(0, 0, 0, 0, List.of(), List.of());

    private static final LedgerField<RunStats> FIELD = new LedgerField<>("runs", RunStats::toJson, RunStats::fromJson);
    private static final int MAX_DURATIONS = 9;
    private static final int MAX_NODES = 3;
    private static final int MAX_TEXT = 200;

    /**
     * Consecutive failures on one node.
     *
     * @param at when the last of them ended
     * @param error a line of job output; it may contain secrets
     * @param isolated whether the job failed on this node both before and after a success elsewhere, which suggests a
     *     fault of the node
     */
    public record NodeFailure(
            String node,
            int times,
            Instant since,
            Instant at,
            String runId,
            String detail,
            String error,
            boolean byExec,
            boolean isolated) {}

    /** The summary up to and including the ledger's last run. */
    public static RunStats of(Ledger ledger) {
        return stored(ledger).orElse(NONE).including(ledger.last().info());
    }

    /**
     * The summary of the runs before the last; empty if none has been recorded, or if only version 0.1 has written the
     * ledger.
     */
    public static Optional<RunStats> stored(Ledger ledger) {
        return ledger.get(FIELD).map(LedgerField.Tagged::value);
    }

    /** The stored summary, if its newest run is the one with this fencing token. */
    public static Optional<RunStats> endingWith(Ledger ledger, long fence) {
        return ledger.get(FIELD, fence);
    }

    /** The fencing token of the newest run in the stored summary; 0 if there is none. */
    static long lastArchivedFence(Ledger ledger) {
        return ledger.get(FIELD).map(LedgerField.Tagged::fence).orElse(0L);
    }

    /** Adds the last run to the stored summary, before the next run replaces it. */
    static Ledger archiveLastRun(Ledger ledger) {
        RunInfo last = ledger.last().info();
        return last.endedAtMillis() > 0 && last.countsAsResult()
                ? ledger.with(FIELD, ledger.fence(), of(ledger))
                : ledger;
    }

    /** This summary with one more run. Adding the same run again changes nothing. */
    public RunStats including(RunInfo run) {
        boolean known = run.startedAtMillis() == startedAtMillis && run.endedAtMillis() == endedAtMillis;
        if (known || !run.countsAsResult()) {
            return this;
        }
        if (!run.outcome().completed()) {
            return new RunStats(
                    run.startedAtMillis(),
                    run.endedAtMillis(),
                    completedAtMillis,
                    succeededAtMillis,
                    durations,
                    failures);
        }
        return run.outcome().succeeded() ? afterSuccess(run) : afterFailure(run);
    }

    private RunStats afterSuccess(RunInfo run) {
        List<NodeFailure> remaining = failures.stream()
                .filter(failure -> !failure.node().equals(run.node()))
                .toList();
        boolean byExec = run.kind() != RunKind.JOB;
        if (byExec
                && succeededAtMillis
                        > 0) { // An exec may run any command, so the job's own runs are the better measure.
            return new RunStats(
                    run.startedAtMillis(),
                    run.endedAtMillis(),
                    run.endedAtMillis(),
                    succeededAtMillis,
                    durations,
                    remaining);
        }
        Duration took = Duration.ofMillis(Math.max(0, run.endedAtMillis() - run.startedAtMillis()));
        Stream<Duration> earlier = byExec || succeededAtMillis > 0 ? durations.stream() : Stream.empty();
        List<Duration> recent =
                Stream.concat(Stream.of(took), earlier).limit(MAX_DURATIONS).toList();
        return new RunStats(
                run.startedAtMillis(),
                run.endedAtMillis(),
                run.endedAtMillis(),
                byExec ? 0 : run.endedAtMillis(),
                recent,
                remaining);
    }

    private RunStats afterFailure(RunInfo run) {
        Optional<NodeFailure> before = failureOn(run.node());
        Instant at = Instant.ofEpochMilli(run.endedAtMillis());
        String error = run.failures().error().text();
        NodeFailure failure = new NodeFailure(
                run.node(),
                before.map(NodeFailure::times).orElse(0) + 1,
                before.map(NodeFailure::since).orElse(at),
                at,
                run.failures().runId(),
                shorten(run.detail()),
                error.equals(run.detail()) ? "" : shorten(error),
                run.kind() == RunKind.EXEC,
                before.filter(first -> first.since().toEpochMilli() < succeededAtMillis)
                        .isPresent());
        Stream<NodeFailure> others =
                failures.stream().filter(other -> !other.node().equals(run.node()));
        List<NodeFailure> all =
                Stream.concat(Stream.of(failure), others).limit(MAX_NODES).toList();
        return new RunStats(
                run.startedAtMillis(), run.endedAtMillis(), run.endedAtMillis(), succeededAtMillis, durations, all);
    }

    /** The failures on a node since the job last succeeded there. */
    public Optional<NodeFailure> failureOn(String node) {
        return failures.stream().filter(failure -> failure.node().equals(node)).findFirst();
    }

    private static String shorten(String text) {
        return ShortOutput.line(text, MAX_TEXT);
    }

    private JsonObject toJson() {
        JsonArray failed = new JsonArray();
        failures.forEach(failure -> failed.add(new JsonObject()
                .put("node", failure.node())
                .put("times", failure.times())
                .put("since", failure.since().toEpochMilli())
                .put("at", failure.at().toEpochMilli())
                .put("run", failure.runId())
                .put("detail", failure.detail())
                .put("error", failure.error())
                .put("exec", failure.byExec())
                .put("isolated", failure.isolated())));
        return new JsonObject()
                .put("startedAt", startedAtMillis)
                .put("endedAt", endedAtMillis)
                .put("completedAt", completedAtMillis)
                .put("succeededAt", succeededAtMillis)
                .put(
                        "durations",
                        new JsonArray(durations.stream().map(Duration::toMillis).toList()))
                .put("failures", failed);
    }

    private static RunStats fromJson(JsonObject json) {
        return new RunStats(
                json.getLong("startedAt"),
                json.getLong("endedAt"),
                json.getLong("completedAt", json.getLong("endedAt")),
                json.getLong("succeededAt"),
                json.getJsonArray("durations").stream()
                        .map(millis -> Duration.ofMillis(((Number) millis).longValue()))
                        .toList(),
                json.getJsonArray("failures").stream()
                        .map(failure -> failureFromJson((JsonObject) failure))
                        .toList());
    }

    private static NodeFailure failureFromJson(JsonObject json) {
        FieldReader fields = new FieldReader(json);
        return new NodeFailure(
                fields.text("node"),
                fields.count("times"),
                Instant.ofEpochMilli(fields.number("since")),
                Instant.ofEpochMilli(fields.number("at")),
                fields.text("run"),
                fields.text("detail"),
                fields.text("error"),
                json.getBoolean("exec", false),
                json.getBoolean("isolated", false));
    }
}
