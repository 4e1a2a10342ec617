package io.github.indexercoordinator.node.doctor;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Checks that the clocks of this host and the lock stores agree. */
public final class ClockChecks {
    /** With a larger difference, fencing tokens can decrease across stores, and servers can select different slots. */
    static final Duration MAX_SKEW = Duration.ofSeconds(1);

    private ClockChecks() {}

    /**
     * Compares each store's clock with this host's. If there are two stores, also compares them with each other.
     *
     * @param clocks how far each store's clock is ahead of this host's, by store name; negative if it is behind
     */
    public static List<Finding> of(Map<String, Duration> clocks) {
        List<Finding> findings = new ArrayList<>();
        clocks.forEach((store, ahead) -> findings.add(of(store, "this host", ahead)));
        if (clocks.size() == 2) {
            List<String> stores = List.copyOf(clocks.keySet());
            Duration apart = clocks.getOrDefault(stores.get(0), Duration.ZERO)
                    .minus(clocks.getOrDefault(stores.get(1), Duration.ZERO));
            findings.add(of(stores.get(0), stores.get(1), apart));
        }
        return findings;
    }

    /**
     * Returns how far a store's clock is ahead of this host's, assuming that it was read halfway through the round
     * trip.
     */
    public static Duration ahead(Instant sentAt, Instant storeTime, Instant receivedAt) {
        return Duration.between(sentAt.plus(Duration.between(sentAt, receivedAt).dividedBy(2)), storeTime);
    }

    private static Finding of(String one, String other, Duration ahead) {
        String apart =
                "the clocks of " + one + " and " + other + " are " + ahead.abs().toMillis() + " ms apart";
        return ahead.abs().compareTo(MAX_SKEW) <= 0
                ? Finding.ok("clock", apart)
                : Finding.warning(
                        "clock",
                        apart,
                        "run NTP on both; leases are not affected, but fencing tokens can decrease across stores,"
                                + " and schedules and --slot can select different slots");
    }
}
