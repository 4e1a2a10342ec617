package io.github.indexercoordinator.event;

/**
 * The kind of work that a lock was taken for. Events and ledgers store it as a prefix of {@code source}, and this is
 * the only class that interprets that prefix.
 */
public enum RunKind {
    /** A node runs the job's configured command. Only this kind answers a trigger. */
    JOB,
    /** {@code exec} runs a command of the caller's choice under the job's lock. */
    EXEC,
    /** A program holds the lock through the local socket. The result of its work is unknown. */
    HOLD;

    private static final String PREFIX = "exec";

    /** The kind that a stored {@code source} denotes. */
    public static RunKind of(String source) {
        if (source.equals(PREFIX)) {
            return EXEC;
        }
        return source.startsWith(PREFIX + " ") ? HOLD : JOB;
    }

    /** The source to store for a trigger. A value that would denote a different kind is prefixed with "trigger:". */
    public static String jobSource(String requested) {
        return of(requested) == JOB ? requested : "trigger:" + requested;
    }

    /** The source to store for a socket lock of this program, or for {@code exec} if the program is empty. */
    public static String execSource(String program) {
        return (PREFIX + " " + program).strip();
    }

    /** The program that a socket lock's source names; empty for other kinds. */
    public static String program(String source) {
        return of(source) == HOLD ? source.substring(PREFIX.length()).strip() : "";
    }

    /** Whether the outcome counts for the job's health. An exec does, because a crontab may run the job that way. */
    public boolean countsAsResult() {
        return this != HOLD;
    }
}
