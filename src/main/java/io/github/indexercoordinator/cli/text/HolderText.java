package io.github.indexercoordinator.cli.text;

import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.lock.Deployment;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.OwnerToken;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Describes the holder of a lock in human-readable text. */
public final class HolderText {
    private HolderText() {}

    /** Returns a line such as {@code price is held by web2; its lease expires in 42 s unless it is renewed}. */
    public static String line(Holder holder) {
        if (holder.revoked()) {
            return lock(holder) + " was revoked; it is free " + in(holder);
        }
        if (holder.hasLapsed()) {
            return lock(holder) + " is held by " + holder.displayName()
                    + "; its lease has expired in MySQL, but its run may continue on Redis";
        }
        return lock(holder) + " is held by " + holder.displayName() + "; "
                + holder.remainingTtl()
                        .map(left -> "its lease expires in " + EventText.seconds(left) + " unless it is renewed")
                        .orElse("the lock has no expiry, so its owner must delete it");
    }

    /**
     * Returns a line such as {@code waiting for price on web2, stock on web1}. Each owner is named once, with its first
     * lock.
     */
    public static String waitingFor(List<Holder> holders) {
        Map<String, String> byOwner = new LinkedHashMap<>();
        holders.forEach(holder -> byOwner.putIfAbsent(
                holder.ownerToken(),
                lock(holder) + (holder.node().isPresent() ? " on " : ", held by ") + holder.displayName()));
        return "waiting for " + String.join(", ", byOwner.values());
    }

    private static String lock(Holder holder) {
        return holder.name().equals(Deployment.LOCK) ? "the lock of exec --all" : holder.name();
    }

    /**
     * Returns a suffix such as {@code ; its run 0123456789abcdef started 18 s ago}; empty if the holder's run is
     * unknown.
     */
    public static String run(Holder holder) {
        return holder.runningFor()
                .map(into ->
                        "; its run " + OwnerToken.runId(holder.ownerToken()) + " started " + TimeText.of(into) + " ago")
                .orElse("");
    }

    /** Describes when the lease expires, as in {@code in 42 s}. */
    public static String in(Holder holder) {
        if (holder.hasLapsed()) {
            return "when Redis shows it as free, or after release --force --now";
        }
        return holder.remainingTtl()
                .map(left -> "in " + EventText.seconds(left))
                .orElse("only after release --force --now");
    }
}
