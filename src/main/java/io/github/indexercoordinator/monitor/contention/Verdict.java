package io.github.indexercoordinator.monitor.contention;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/**
 * A diagnosis derived from a job's timeline.
 *
 * @param node the node concerned, if there is exactly one
 * @param interval the recommended schedule interval, if it should change
 * @param text the message for the operator: the observation, its meaning and what to do
 */
public record Verdict(Kind kind, Level level, Optional<String> node, Optional<Duration> interval, String text) {
    /** The type of diagnosis. */
    public enum Kind {
        FAILING,
        QUIET,
        SAME_MOMENT,
        OUTLASTS_SCHEDULE,
        NEVER_WINS,
        HOLDER_VANISHED,
        FOREIGN_HOLDER,
        REVOKED,
        TOO_OFTEN,
        NO_STORE,
        PAUSED,
        UNREMARKABLE;

        /** The name used in JSON, such as {@code same-moment}. */
        public String label() {
            return Verdict.label(this);
        }
    }

    /** The importance of a verdict, highest first. */
    public enum Level {
        /** The schedule or the configuration should be changed. */
        CHANGE,
        /** An operator should investigate. */
        LOOK,
        /** No action is needed. */
        NORMAL;

        /** The name used in JSON. */
        public String label() {
            return Verdict.label(this);
        }
    }

    static Verdict normal(Kind kind, String text) {
        return new Verdict(kind, Level.NORMAL, Optional.empty(), Optional.empty(), text);
    }

    static Verdict look(Kind kind, Optional<String> node, String text) {
        return new Verdict(kind, Level.LOOK, node, Optional.empty(), text);
    }

    static Verdict change(Kind kind, Optional<Duration> interval, String text) {
        return new Verdict(kind, Level.CHANGE, Optional.empty(), interval, text);
    }

    private static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
