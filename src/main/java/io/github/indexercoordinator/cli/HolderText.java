package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.OwnerToken;

/** Says to a person who holds a lock. */
final class HolderText {
    private HolderText() {}

    /** {@code price is held by web2; its lease ends in 42 s unless it is renewed}. */
    static String line(Holder holder) {
        if (holder.revoked()) {
            return holder.name() + " was revoked; it is free " + in(holder);
        }
        return holder.name() + " is held by " + who(holder) + "; "
                + holder.left()
                        .map(left -> "its lease expires in " + EventText.seconds(left) + " unless it is renewed")
                        .orElse("the lock has no expiry, so its owner must delete it");
    }

    /** {@code ; its run 0123456789abcdef began 18 s ago}; nothing when it has no run. */
    static String run(Holder holder) {
        return holder.intoRun()
                .map(into -> "; its run " + OwnerToken.runId(holder.owner()) + " started " + TimeText.of(into) + " ago")
                .orElse("");
    }

    /** {@code in 42 s}: when the lease ends. */
    static String in(Holder holder) {
        return holder.left().map(left -> "in " + EventText.seconds(left)).orElse("only after release --force --now");
    }

    /** The holder's node, that somebody has revoked it, or the token of a program that is none of ours. */
    static String who(Holder holder) {
        return holder.revoked()
                ? "a revoked run"
                : holder.node().orElseGet(() -> "'" + holder.owner() + "' (an external program)");
    }
}
