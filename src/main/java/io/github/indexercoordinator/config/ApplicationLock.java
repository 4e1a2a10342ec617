package io.github.indexercoordinator.config;

import java.util.Optional;

/**
 * How a shop has set up Magento's application lock. It is the only lock that a manual {@code indexer:reindex} respects,
 * so without it, that command can rebuild an index at the same time as a node.
 */
public enum ApplicationLock {
    /** The lock is on, and its provider is the database or the lock module. */
    ON,
    /** The shop has explicitly turned the lock off, which is its own decision. */
    DECLINED,
    UNSET,
    /** The lock is on, but its provider may not exclude other servers, or may keep the lock of a dead process. */
    UNRELIABLE_PROVIDER,
    /** The settings are expressions that this process cannot evaluate. */
    UNKNOWN;

    /**
     * What is wrong with a shop's application lock.
     *
     * @param stopsIndexing whether the nodes leave the indexing to Magento's cron until it is fixed
     */
    public record Fault(String cause, String remedy, boolean stopsIndexing) {
        /** {@return the cause and its consequence} */
        public String summary() {
            if (stopsIndexing) {
                return cause + ", so the nodes update and rebuild no index";
            }
            return cause + ", so a manual reindex can collide with a node's and leave listings empty";
        }

        /** {@return the summary and the remedy in one line} */
        public String message() {
            return summary() + "; " + remedy;
        }
    }

    Optional<Fault> fault(boolean stopsIndexing) {
        return switch (this) {
            case ON, DECLINED -> Optional.empty();
            case UNSET ->
                Optional.of(new Fault(
                        "Magento's application lock is not set",
                        "add this line to app/etc/env.php on every server, or merge it into its indexer section:"
                                + " 'indexer' => ['use_application_lock' => true],",
                        stopsIndexing));
            case UNRELIABLE_PROVIDER ->
                Optional.of(new Fault(
                        "Magento's application lock needs the lock provider db or the lock module",
                        "install the lock module (docs/reference/magento-locks.md), or write this line in"
                                + " app/etc/env.php on every server: 'lock' => ['provider' => 'db'],",
                        stopsIndexing));
            case UNKNOWN ->
                Optional.of(new Fault(
                        "the settings of Magento's application lock need PHP to evaluate them",
                        "put php on the PATH and run as the owner of Magento's files, or write plain values in"
                                + " app/etc/env.php: 'indexer' => ['use_application_lock' => true],"
                                + " 'lock' => ['provider' => 'db'],",
                        stopsIndexing));
        };
    }
}
