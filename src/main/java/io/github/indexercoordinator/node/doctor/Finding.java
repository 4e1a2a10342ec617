package io.github.indexercoordinator.node.doctor;

import java.util.Locale;

/**
 * The result of one check.
 *
 * @param subject the area that was checked, such as {@code redis}, {@code mysql}, {@code clock}, {@code nodes},
 *     {@code host} or {@code command}
 * @param what the result, worded for the operator
 * @param advice what to do about it; may be empty
 */
public record Finding(Grade grade, String subject, String what, String advice) {
    /** The severity of a finding. */
    public enum Grade {
        /** The check passed. */
        OK,
        /** The setup works, but a guarantee is weaker than it could be, or could not be checked. */
        WARNING,
        /** A node is down, or too few nodes are running. Unlike a problem, this needs no change to the setup. */
        NODE_DOWN,
        /** The setup does not work until the operator changes it. */
        PROBLEM,
        /** A store does not respond or refuses the connection, so it could not be checked further. */
        SILENT;

        /**
         * The name in JSON: {@code ok}, {@code warning}, {@code problem} (also for {@link #NODE_DOWN}) or {@code
         * silent}.
         */
        public String label() {
            return (this == NODE_DOWN ? PROBLEM : this).name().toLowerCase(Locale.ROOT);
        }
    }

    /** The finding and its advice, for a log or standard error. */
    public String line() {
        return advice.isEmpty() ? what : what + "; " + advice;
    }

    /** Creates a finding for a check that passed. */
    public static Finding ok(String subject, String what) {
        return new Finding(Grade.OK, subject, what, "");
    }

    public static Finding warning(String subject, String what, String advice) {
        return new Finding(Grade.WARNING, subject, what, advice);
    }

    /** Creates a finding for a store that does not respond or refuses the connection. */
    public static Finding silent(String subject, String what, String advice) {
        return new Finding(Grade.SILENT, subject, what, advice);
    }

    /** Creates a finding that the operator must act on. */
    public static Finding problem(String subject, String what, String advice) {
        return new Finding(Grade.PROBLEM, subject, what, advice);
    }
}
