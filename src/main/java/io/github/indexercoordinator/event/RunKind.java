package io.github.indexercoordinator.event;

import io.vertx.core.json.JsonObject;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The kind of work that a lock was taken for. Ledgers encode it in a run's {@code source}, which starts with
 * {@code exec} for every kind except {@link #JOB}. Use this class to write and interpret those values.
 *
 * <p>Public JSON has the source {@code exec} for {@link #EXEC}, {@link #MULTI_EXEC} and {@link #DEPLOYMENT}, and tells
 * them apart by the field {@code scope}.
 */
public enum RunKind {
    /** A node runs the job's configured command or handler. Only this kind completes a pending trigger. */
    JOB(""),
    /** {@code exec} runs a command of the caller's choice under the locks of exactly one job. */
    EXEC(""),
    /** {@code exec} with several jobs or a group. */
    MULTI_EXEC("several"),
    /** {@code exec --all}. */
    DEPLOYMENT("all"),
    /** A program holds the lock through the local socket. The result of its work is unknown. */
    HOLD("");

    private static final String PREFIX = "exec";

    private final String scope;

    RunKind(String scope) {
        this.scope = scope;
    }

    /** The kind that a stored {@code source} denotes. */
    public static RunKind of(String source) {
        if (!source.equals(PREFIX) && !source.startsWith(PREFIX + " ")) {
            return JOB;
        }
        return Stream.of(EXEC, MULTI_EXEC, DEPLOYMENT)
                .filter(kind -> kind.source().equals(source))
                .findFirst()
                .orElse(HOLD);
    }

    /**
     * Returns the source to store for an exec of this kind, such as {@code exec (all jobs)}. Earlier releases read a
     * source with a scope as {@link #HOLD}, so they too do not count the outcome as the job's result.
     */
    public String source() {
        return scope.isEmpty() ? PREFIX : PREFIX + " (" + scope + " jobs)";
    }

    /** The source to store for a trigger. A value that would denote a different kind is prefixed with "trigger:". */
    public static String jobSource(String requested) {
        return of(requested) == JOB ? requested : "trigger:" + requested;
    }

    /**
     * Returns the source to store for a lock that this program holds through the local socket. An empty program gives
     * the source of {@link #EXEC}.
     */
    public static String execSource(String program) {
        return (PREFIX + " " + program).strip();
    }

    /** Returns the program that a {@link #HOLD} source names; empty for other kinds. */
    public static String program(String source) {
        return of(source) == HOLD ? source.substring(PREFIX.length()).strip() : "";
    }

    /** The public JSON fields of a stored source: {@code source}, and {@code scope} if it has one. */
    public static JsonObject toJson(String source) {
        String scope = of(source).scope;
        return scope.isEmpty() ? JsonObject.of("source", source) : JsonObject.of("source", PREFIX, "scope", scope);
    }

    /** Reverses {@link #toJson}: returns the stored source for the public JSON of an event or a run. */
    public static String sourceIn(JsonObject json) {
        String source = json.getValue("source") instanceof String text ? text : "";
        return Stream.of(MULTI_EXEC, DEPLOYMENT)
                .filter(kind -> source.equals(PREFIX) && kind.scope.equals(json.getValue("scope")))
                .map(RunKind::source)
                .findFirst()
                .orElse(source);
    }

    /**
     * Whether the outcome counts toward the job's health. An {@code exec} of one job does, because a crontab may use it
     * to run that job.
     */
    public boolean countsAsResult() {
        return this == JOB || this == EXEC;
    }

    /** The name in JSON: {@code job}, {@code exec} or {@code hold}. */
    public String label() {
        return scope.isEmpty() ? name().toLowerCase(Locale.ROOT) : PREFIX;
    }

    /** The name that operators see, as in "held by exec --all". */
    public String description() {
        return switch (this) {
            case JOB -> "a run";
            case EXEC -> "exec";
            case MULTI_EXEC -> "an exec of several jobs";
            case DEPLOYMENT -> "exec --all";
            case HOLD -> "a socket client";
        };
    }
}
