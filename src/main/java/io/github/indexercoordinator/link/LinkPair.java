package io.github.indexercoordinator.link;

/**
 * Reports a store's two connections as one. The write connection decides, so that lease renewals never wait for the
 * read connection. The store is also down while the read connection cannot be reopened. Thread-safe.
 */
public final class LinkPair {
    /** The first failed attempt may have started during an outage that is already over. */
    private static final int FAILED_ATTEMPTS_UNTIL_DOWN = 2;

    private final LinkListener store;
    private boolean writable;
    private int failedReadAttempts;

    /** @param store receives the combined state */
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
        failedReadAttempts = 0;
        store.up();
    }

    private synchronized void writesDown(LinkFailure cause) {
        writable = false;
        store.down(cause);
    }

    private synchronized void readsUp() {
        if (writable && failedReadAttempts >= FAILED_ATTEMPTS_UNTIL_DOWN) {
            store.up();
        }
        failedReadAttempts = 0;
    }

    private synchronized void readAttemptFailed(LinkFailure cause) {
        failedReadAttempts++;
        if (writable && failedReadAttempts == FAILED_ATTEMPTS_UNTIL_DOWN) {
            store.down(cause);
        }
    }
}
