package io.github.indexercoordinator.monitor.history;

/**
 * Reports that no source of the history responded. Its cause is the failure of the node or Redis server that was asked.
 */
public final class HistoryUnavailable extends Exception {
    private static final long serialVersionUID = 1L;

    private final String redisOutage;

    HistoryUnavailable(String redisOutage, Throwable cause) {
        super(redisOutage + "; " + cause.getMessage(), cause);
        this.redisOutage = redisOutage;
    }

    /** Why Redis was not used, or what could not be read from it. */
    public String redisOutage() {
        return redisOutage;
    }
}
