package io.github.indexercoordinator.simulation.due;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The lock stores of a simulated fleet. */
public enum Topology {
    /** Redis or MySQL. */
    ONE_STORE("due"),
    /** Redis and MySQL, both optional. */
    REDIS_AND_MYSQL("due,redis+mysql"),
    /** Three Redis servers. */
    REDLOCK("due,redlock");

    private final String fleet;

    Topology(String fleet) {
        this.fleet = fleet;
    }

    /** The name in {@code scripts/simulate}. */
    public String fleet() {
        return fleet;
    }

    /** That fleet, and those with a {@link RecurringFault}. */
    public List<String> fleets() {
        return Stream.concat(
                        Stream.of(fleet), Arrays.stream(RecurringFault.values()).map(fault -> fault.fleet(this)))
                .toList();
    }

    public static Optional<Topology> of(String fleet) {
        return Arrays.stream(values())
                .filter(each -> each.fleets().contains(fleet))
                .findFirst();
    }
}
