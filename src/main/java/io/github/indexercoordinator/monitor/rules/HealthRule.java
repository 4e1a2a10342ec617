package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;

/** A pure function from a snapshot to the problems of one kind. To add a rule, list it in {@link HealthRules}. */
public interface HealthRule {
    /** The kind of the problems that this rule reports. */
    ProblemKind kind();

    /** Reports each problem, and each subject for which the snapshot lacks the data to decide. */
    void check(FleetSnapshot fleet, Findings findings);

    /** Collects the results of a rule. */
    interface Findings {
        void report(Problem problem);

        /**
         * Reports a one-time event that must be notified even if its problem is already over. Its {@code since}
         * distinguishes it from earlier events with the same key.
         */
        void occurred(Problem problem);

        /** Reports that the rule cannot determine whether this subject has the problem. */
        void unknown(String subject);

        /** Reports that the result is unknown for every subject for which the rule reports no problem. */
        void unknownForAll();
    }
}
