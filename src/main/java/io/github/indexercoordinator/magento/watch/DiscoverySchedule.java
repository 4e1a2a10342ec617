package io.github.indexercoordinator.magento.watch;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/** Decides when to ask Magento for its indexers, which costs a PHP process. Thread-safe. */
final class DiscoverySchedule {
    /**
     * The interval while a reported indexer has no job. The last discovery may have failed, as it does during a
     * deployment.
     */
    private static final Duration RETRY = Duration.ofMinutes(1);

    private static final Duration WITHOUT_REPORT = Duration.ofMinutes(5);
    private static final Duration WITH_REPORT = Duration.ofMinutes(30);

    private Instant last = Instant.EPOCH;
    private String fingerprint = "";

    /** Whether a discovery is due. If so, this call records it as attempted. */
    synchronized boolean isDue(Optional<ShopReport> report, Set<String> jobs, Instant now) {
        String current = report.map(ShopReport::fingerprint).orElse(fingerprint);
        Duration interval = report.map(known -> jobs.containsAll(known.indexers()) ? WITH_REPORT : RETRY)
                .orElse(WITHOUT_REPORT);
        if (current.equals(fingerprint) && now.isBefore(last.plus(interval))) {
            return false;
        }
        fingerprint = current;
        last = now;
        return true;
    }
}
