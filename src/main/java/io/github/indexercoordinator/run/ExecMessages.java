package io.github.indexercoordinator.run;

import io.github.indexercoordinator.lock.Lease;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** What {@code exec} prints on standard error, whether the node or its own JVM holds the locks. */
public record ExecMessages(List<String> locks) {
    public String storeMissing(String store, Optional<String> cause, List<String> others) {
        String why = cause.map(text -> " (" + text + ")").orElse("");
        return store + " is unavailable" + why + "; " + about("locked in " + String.join(", ", others) + " only");
    }

    public String leaseLost(Lease.Loss how) {
        String cause = how.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        return about("the lease is lost (" + cause + "); stopping the command");
    }

    /** Prefixes a message with the names of the locks. */
    public String about(String message) {
        return String.join(", ", locks) + ": " + message;
    }
}
