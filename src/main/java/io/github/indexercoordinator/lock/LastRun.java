package io.github.indexercoordinator.lock;

/**
 * The run with the largest fence ever given. Immutable.
 *
 * @param fence larger than that of every run before it, and at least the store's clock (µs since 1970) when it was given: so it is a
 *     time as well
 * @param token the random name of the attempt that was given it; empty: it was taken away
 * @param tries runs begun since one last told its end; 0: this one has
 * @param info for people: decides nothing, but that an {@code exec} is no run of its indexer
 */
public record LastRun(long fence, String token, int tries, RunInfo info) {
    /** There was none. */
    public static final LastRun NONE = new LastRun(0, "", 0, RunInfo.NONE);

    static final String GIVEN_UP = "given-up";
    static final String REVOKED = "revoked";
    static final String INTERRUPTED = "interrupted";

    /** The newer one; of two copies of the same run the one that has ended. */
    LastRun join(LastRun other) {
        if (fence != other.fence) {
            return fence > other.fence ? this : other;
        }
        if (tries != other.tries) {
            return tries < other.tries ? this : other;
        }
        if (!token.equals(other.token)) {
            return token.compareTo(other.token) > 0 ? this : other;
        }
        return info.endedAt() >= other.info.endedAt() ? this : other;
    }

    /** This run with its end; its node lives. */
    public LastRun ended(String outcome, String detail, long at) {
        return new LastRun(fence, token, 0, info.ended(outcome, detail, at, OwnerToken.runId(token)));
    }

    /** This run, which has failed, with the line of its output that says best why. */
    public LastRun because(String error) {
        return new LastRun(fence, token, tries, info.because(error));
    }

    /** This run with its end, which tells nothing of the runs before it: that of {@code exec}. */
    public LastRun over(String outcome, long at) {
        return new LastRun(fence, token, tries, info.ended(outcome, "", at, OwnerToken.runId(token)));
    }

    /** The end of an {@code exec} that was cancelled between its grant and the start of its command. */
    public LastRun neverStarted(long at) {
        return new LastRun(
                fence, token, tries, info.ended(INTERRUPTED, RunInfo.NEVER_STARTED, at, OwnerToken.runId(token)));
    }

    /** This run did not happen: people are shown the one before it, if that has ended. */
    LastRun neverBegan(LastRun before, long at) {
        return before.info.endedAt() > 0
                ? new LastRun(fence, token, 0, before.info)
                : new LastRun(fence, token, 0, info.withAttempt(info.attempt() - 1))
                        .ended(INTERRUPTED, RunInfo.NEVER_STARTED, at);
    }

    LastRun givenUp(long at) {
        return ended(GIVEN_UP, info.detail(), at);
    }

    LastRun revoked(String by, long at) {
        return new LastRun(fence + 1, "", 0, info.ended(REVOKED, by, at, OwnerToken.runId(token)));
    }
}
