package io.github.indexercoordinator.store.link;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Combines the states of a store's read and write connections. The store is up as soon as the write connection is, so
 * that lease renewals never wait for the read connection. The store is also reported as down after repeated failures to
 * reopen the read connection. Thread-safe.
 */
public final class LinkPair {
    /** One failed attempt is not enough, because it may have started during an outage that is already over. */
    private static final int FAILED_ATTEMPTS_UNTIL_DOWN = 2;

    private final LinkListener store;
    private boolean writable;
    private int failedReadAttempts;

    /** Why the write connection is down; null unless it has been reported as down. */
    private @Nullable LinkFailure outage;

    /** @param store receives the combined state, and each new cause of an outage */
    public LinkPair(LinkListener store) {
        this.store = store;
    }

    /** The listener for the write connection. */
    public LinkListener writes() {
        return new LinkListener() {
            @Override
            public void up() {
                writesUp();
            }

            @Override
            public void down(LinkFailure cause) {
                writesDown(cause);
            }

            @Override
            public void attemptFailed(LinkFailure cause) {
                writeAttemptFailed(cause);
            }
        };
    }

    /** The listener for the read connection. */
    public LinkListener reads() {
        return new LinkListener() {
            @Override
            public void up() {
                readsUp();
            }

            @Override
            public void attemptFailed(LinkFailure cause) {
                readAttemptFailed(cause);
            }
        };
    }

    private synchronized void writesUp() {
        writable = true;
        outage = null;
        failedReadAttempts = 0;
        store.up();
    }

    private synchronized void writesDown(LinkFailure cause) {
        writable = false;
        outage = cause;
        store.down(cause);
    }

    /**
     * Reports a changed cause of the outage. An outage often starts with a closed connection, and only a later attempt
     * shows why the server is unusable.
     */
    private synchronized void writeAttemptFailed(LinkFailure cause) {
        if (outage != null && !Objects.equals(outage.getMessage(), cause.getMessage())) {
            writesDown(cause);
        }
    }

    private synchronized void readsUp() {
        if (writable && failedReadAttempts >= FAILED_ATTEMPTS_UNTIL_DOWN) {
            store.up();
        }
        failedReadAttempts = 0;
    }

    private synchronized void readAttemptFailed(LinkFailure cause) {
        failedReadAttempts++;
        if (writable && failedReadAttempts >= FAILED_ATTEMPTS_UNTIL_DOWN) {
            store.down(cause);
        }
    }
}
