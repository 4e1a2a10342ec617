package io.github.indexercoordinator.monitor.fleet;

import io.github.indexercoordinator.config.Redactor;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * One thing that is wrong in the fleet. Its kind and subject identify it; the other fields may change while it is open.
 *
 * @param kind the label of a {@link ProblemKind}, or of a kind that only a newer node knows
 * @param subject the name of the job, node or lock store
 * @param since when it started, if that is known
 * @param summary one sentence that names the subject and the cause; never contains job output
 * @param remedy what to do next; never contains job output
 * @param output the line of job output that explains a failure, or empty; it may contain secrets
 * @param failures the number of consecutive failures of a failing job, otherwise 0
 * @param quiet whether it is only displayed: it neither opens nor resolves a notification
 */
public record Problem(
        String kind,
        Severity severity,
        String subject,
        Optional<Instant> since,
        String summary,
        String remedy,
        String output,
        int failures,
        boolean quiet,
        Notes notes) {

    /**
     * Optional details that only some problems have.
     *
     * @param expiresAt when the problem stops being listed, even without evidence that it is resolved
     * @param runId the id of the failed run that the problem concerns, or empty
     * @param minNodes the setting that too few nodes are running for; otherwise 0
     */
    public record Notes(Optional<Silence> silence, Optional<Instant> expiresAt, String runId, int minNodes) {
        static final Notes NONE = new Notes(Optional.empty(), Optional.empty(), "", 0);
    }

    /** How urgent a problem is, in ascending order. */
    public enum Severity {
        WARNING,
        CRITICAL;

        /** The name in JSON. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The identity of a problem. */
    public record Key(String kind, String subject) {
        public Key(ProblemKind kind, String subject) {
            this(kind.label(), subject);
        }
    }

    /** A problem without a start time or output. */
    public Problem(ProblemKind kind, Severity severity, String subject, String summary, String remedy) {
        this(kind.label(), severity, subject, Optional.empty(), summary, remedy, "", 0, false, Notes.NONE);
    }

    public static Problem warning(ProblemKind kind, String subject, String summary, String remedy) {
        return new Problem(kind, Severity.WARNING, subject, summary, remedy);
    }

    public static Problem critical(ProblemKind kind, String subject, String summary, String remedy) {
        return new Problem(kind, Severity.CRITICAL, subject, summary, remedy);
    }

    public boolean is(ProblemKind other) {
        return kind.equals(other.label());
    }

    public Key key() {
        return new Key(kind, subject);
    }

    public Problem withSince(Instant start) {
        return new Problem(
                kind, severity, subject, Optional.of(start), summary, remedy, output, failures, quiet, notes);
    }

    public Problem withSummary(String text) {
        return new Problem(kind, severity, subject, since, text, remedy, output, failures, quiet, notes);
    }

    Problem redacted(Redactor redactor) {
        return new Problem(
                kind,
                severity,
                subject,
                since,
                redactor.redact(summary),
                remedy,
                redactor.redact(output),
                failures,
                quiet,
                notes);
    }

    public Problem withOutput(String line) {
        return new Problem(kind, severity, subject, since, summary, remedy, line, failures, quiet, notes);
    }

    public Problem withFailures(int count) {
        return new Problem(kind, severity, subject, since, summary, remedy, output, count, quiet, notes);
    }

    public Problem withQuiet(boolean displayOnly) {
        return new Problem(kind, severity, subject, since, summary, remedy, output, failures, displayOnly, notes);
    }

    public Problem withSilence(Silence silence) {
        return with(new Notes(Optional.of(silence), notes.expiresAt, notes.runId, notes.minNodes));
    }

    public Problem withExpiry(Instant time) {
        return with(new Notes(notes.silence, Optional.of(time), notes.runId, notes.minNodes));
    }

    public Problem withRun(String runId) {
        return with(new Notes(notes.silence, notes.expiresAt, runId, notes.minNodes));
    }

    public Problem withMinNodes(int minNodes) {
        return with(new Notes(notes.silence, notes.expiresAt, notes.runId, minNodes));
    }

    private Problem with(Notes changed) {
        return new Problem(kind, severity, subject, since, summary, remedy, output, failures, quiet, changed);
    }

    /**
     * Whether an operator has silenced the problem's subject. The problem is still displayed, but causes no
     * notification and does not affect the result of a health check.
     */
    public boolean isSilenced() {
        return notes.silence.isPresent();
    }

    /** The public JSON form, including the job output. */
    public JsonObject toJson() {
        JsonObject json = new JsonObject()
                .put("kind", kind)
                .put("severity", severity.label())
                .put("subject", subject)
                .put("since", since.map(Instant::toString).orElse(null))
                .put("summary", summary)
                .put("remedy", remedy)
                .put("output", output.isEmpty() ? null : output)
                .put("failures", failures)
                .put("quiet", quiet)
                .put("runId", notes.runId.isEmpty() ? null : notes.runId)
                .put("expiresAt", notes.expiresAt.map(Instant::toString).orElse(null))
                .mergeIn(Silence.toJson(notes.silence));
        return notes.minNodes > 0 ? json.put("minNodes", notes.minNodes) : json;
    }

    /** Reads the form of {@link #toJson()}; empty if it is malformed. An unknown severity counts as a warning. */
    public static Optional<Problem> fromJson(JsonObject json) {
        JsonFields fields = new JsonFields(json);
        if (fields.text("kind").isEmpty() || fields.text("summary").isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Problem(
                fields.text("kind"),
                fields.text("severity").equals(Severity.CRITICAL.label()) ? Severity.CRITICAL : Severity.WARNING,
                fields.text("subject"),
                fields.instant("since"),
                fields.text("summary"),
                fields.text("remedy"),
                fields.text("output"),
                (int) fields.number("failures"),
                fields.flag("quiet"),
                new Notes(Silence.fromJson(json), fields.instant("expiresAt"), fields.text("runId"), (int)
                        fields.number("minNodes"))));
    }
}
