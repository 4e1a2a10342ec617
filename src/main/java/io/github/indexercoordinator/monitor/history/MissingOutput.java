package io.github.indexercoordinator.monitor.history;

import io.github.indexercoordinator.config.PrintableText;
import io.vertx.core.json.JsonObject;
import java.util.Optional;

/** Reports that a source cannot return a run's output. */
public final class MissingOutput extends Exception {
    private static final long serialVersionUID = 1L;

    /**
     * Advice for an unreachable node. A replaced container never comes back, but a log collector may have kept its log.
     */
    private static final String SEARCH_LOG = ". If that node does not return, search its log for the run ID";

    private static final String UNKNOWN_RUN = "unknown-run";

    /** Why the output is missing, ordered from the least to the most informative reason. */
    public enum Kind {
        /** The source has no trace of the run. */
        NOT_HERE,
        /** The run's node cannot be reached. */
        UNREACHABLE,
        /** The output does not exist, and the source knows why. */
        GONE
    }

    private final Kind kind;

    /** @param reason a clause without a final period */
    public MissingOutput(Kind kind, String reason) {
        super(reason, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        this.kind = kind;
    }

    /** The failure for a source that has no trace of the run. */
    public static MissingOutput notHere() {
        return new MissingOutput(
                Kind.NOT_HERE,
                "no reachable node knows this run; check the id, that its node is up, and whether output.keep or"
                        + " output.maxSize has deleted it");
    }

    /** The failure for a source that knows why the output does not exist. */
    public static MissingOutput gone(String reason) {
        return new MissingOutput(Kind.GONE, reason);
    }

    public Kind kind() {
        return kind;
    }

    /** Why the output is missing, as a clause. */
    public String reason() {
        return String.valueOf(getMessage());
    }

    /** The error for a user who asked for this run. */
    public String sentence(String runId) {
        return sentenceStart(runId) + reasonWithAdvice() + ".";
    }

    private String reasonWithAdvice() {
        return kind == Kind.UNREACHABLE ? reason() + SEARCH_LOG : reason();
    }

    /** The fields of an HTTP error from which {@link #inError} restores this failure. */
    public JsonObject errorFields() {
        return kind == Kind.NOT_HERE
                ? JsonObject.of("reason", UNKNOWN_RUN)
                : JsonObject.of(
                        "reason", "no-output", "explanation", reasonWithAdvice(), "permanent", kind == Kind.GONE);
    }

    /** Reads a node's HTTP error; empty if it lacks the {@link #errorFields}. */
    public static Optional<MissingOutput> inError(JsonObject error) {
        if (UNKNOWN_RUN.equals(error.getValue("reason"))) {
            return Optional.of(notHere());
        }
        return Optional.ofNullable(error.getString("explanation")).map(MissingOutput::gone);
    }

    /** Extracts the reason from the {@link #sentence} of a node of 1.2; empty if the text has a different form. */
    static Optional<String> reasonIn(String sentence, String runId) {
        String start = sentenceStart(runId);
        return sentence.startsWith(start) && sentence.endsWith(".")
                ? Optional.of(sentence.substring(start.length(), sentence.length() - 1))
                : Optional.empty();
    }

    private static String sentenceStart(String runId) {
        return "The output of run " + PrintableText.excerpt(runId) + " is unavailable: ";
    }
}
