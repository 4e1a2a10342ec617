package io.github.indexercoordinator.simulation.due;

import java.util.Arrays;
import java.util.Optional;

/** A store fault that keeps returning. Each {@link Topology} has a further fleet for each. */
public enum RecurringFault {
    /** Outages that are too short to notify, and mostly too far apart to count as a series. */
    OUTAGES(",outages"),
    /** A store that fails again within a minute of its return. */
    CRASH_LOOP(",crash-loop");

    private final String suffix;

    RecurringFault(String suffix) {
        this.suffix = suffix;
    }

    /** The name in {@code scripts/simulate}. */
    public String fleet(Topology topology) {
        return topology.fleet() + suffix;
    }

    public static Optional<RecurringFault> of(String fleet) {
        return Arrays.stream(values())
                .filter(each -> fleet.endsWith(each.suffix))
                .findFirst();
    }
}
