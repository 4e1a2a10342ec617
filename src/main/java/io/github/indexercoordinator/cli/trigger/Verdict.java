package io.github.indexercoordinator.cli.trigger;

import io.github.indexercoordinator.cli.client.ExitCode;

/**
 * The result of a trigger for one job.
 *
 * @param message the explanation, without the job's name
 */
public record Verdict(ExitCode exitCode, Kind kind, String message) {
    /** The result of a run that has postponed its rebuild. */
    public static final Verdict DEFERRED = result(ExitCode.HELD, "deferred");

    /** Determines when and where the message is printed. */
    public enum Kind {
        /** A node's decision, or the outcome of a run. */
        RESULT,

        /**
         * No node accepted the trigger, or the command cannot wait for a run. Printed as an error when the command
         * exits.
         */
        REFUSAL
    }

    static Verdict result(ExitCode exitCode, String message) {
        return new Verdict(exitCode, Kind.RESULT, message);
    }

    public static Verdict refusal(ExitCode exitCode, String message) {
        return new Verdict(exitCode, Kind.REFUSAL, message);
    }
}
