package io.github.indexercoordinator.store.link;

/**
 * Decides after how many checks a node follows a host name that has moved. Each move delays new runs for one TTL, so a
 * name that flaps, or rotates among several writable servers, must stay away for longer each time. Not thread-safe.
 */
final class MoveDamping {
    // At one check in five seconds, these limits are 15 seconds, 16 minutes and an hour.
    private static final int FEWEST_PROOFS = 3;
    private static final int MOST_PROOFS = 192;
    private static final int CHECKS_UNTIL_STABLE = 720;

    private static final int FACTOR = 4;

    private int requiredProofs = FEWEST_PROOFS;
    private int proofs;
    private int passedChecks;

    /** Records a check that has proved a move, and returns whether to follow it now. */
    boolean moved() {
        passedChecks = 0;
        proofs++;
        if (proofs < requiredProofs) {
            return false;
        }
        proofs = 0;
        requiredProofs = Math.min(requiredProofs * FACTOR, MOST_PROOFS);
        return true;
    }

    /** Records a check in which the name led to the server of every open connection. */
    void stayed() {
        proofs = 0;
        passedChecks++;
        if (passedChecks == CHECKS_UNTIL_STABLE) {
            requiredProofs = FEWEST_PROOFS;
        }
    }
}
