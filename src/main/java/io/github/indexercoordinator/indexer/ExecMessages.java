package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.lock.Deployment;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.Lease;
import io.github.indexercoordinator.lock.Reservation;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The messages that {@code exec} prints on standard error. They are the same whether a node or the command's own JVM
 * holds the locks.
 */
public record ExecMessages(List<String> locks) {
    static final String NO_GRANTOR = "MySQL, which grants the locks, is unavailable";

    public static String needsSharedStore(String option) {
        return "exec " + option + " needs a shared lock store, but redis.topology is none; configure Redis or MySQL";
    }

    /** Returns a clause that tells the operator where to find the output of an {@code exec} that did not capture it. */
    public static String whereOutputWent(String node) {
        return "see cron's mail on " + node + ", or the container's log, file or terminal that received its output";
    }

    public String storeMissing(String store, Optional<String> cause, List<String> others) {
        String why = cause.map(text -> " (" + text + ")").orElse("");
        return store + " is unavailable" + why + "; " + about("locked in " + String.join(", ", others) + " only");
    }

    public String leaseLost(Lease.Loss how) {
        String cause = how.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        String cancelled = how == Lease.Loss.REVOKED ? "cancelled by an operator, so " : "";
        return about(cancelled + "the lease is lost (" + cause + "); stopping the command");
    }

    public String resultNotStored() {
        return about("no lock store has confirmed this result, so status and notifications may not show it");
    }

    /** Explains why an {@code exec --slot} was skipped or is still waiting. */
    public String slotRefused(Exec.Result.SlotRefused refused) {
        return about(
                switch (refused.kind()) {
                    case COVERED -> "skipped, because another run covers this slot";
                    case PAUSED -> "skipped, because the job is paused";
                    case WAITS -> refused.holder().map(ExecMessages::blocker).orElse("the job is paused");
                    case GIVEN_UP -> "the command was not started, because the reply that granted its lock was lost";
                    case SETTLED, GRANTED -> "the command was not started, because an operator cancelled the job";
                });
    }

    public String nestedSlot() {
        return about("exec --slot cannot get a lock that its own run holds, so the command was not started;"
                + " remove this prefix from the command or script that the run starts");
    }

    public String awaitsOtherServers() {
        return about("the lock stores are back, and other servers may still be reconnecting");
    }

    private static String blocker(Holder holder) {
        String node = holder.node().map(name -> " on " + name).orElse("");
        if (holder.name().equals(Deployment.LOCK) || holder.name().equals(Reservation.FLEET)) {
            return "blocked by exec --all" + node;
        }
        return "blocked by the holder of " + holder.name() + node;
    }

    /** Prefixes a message with the names of the locks. */
    public String about(String message) {
        return String.join(", ", locks) + ": " + message;
    }
}
