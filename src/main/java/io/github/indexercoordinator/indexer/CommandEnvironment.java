package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.lock.LastRun;
import java.util.Map;

/** What a run's command finds in its environment. */
public final class CommandEnvironment {
    public static final String JOB = "INDEXER_ID";
    public static final String FENCE = "INDEXER_FENCE";
    public static final String ATTEMPT = "INDEXER_ATTEMPT";

    private CommandEnvironment() {}

    /**
     * The variables that tell a command what it runs under.
     *
     * @param lockKey of the indexer's lock in Redis
     */
    public static Map<String, String> of(String indexer, LastRun run, String lockKey) {
        return Map.of(
                JOB,
                indexer,
                "INDEXER_RUN_ID",
                run.id(),
                FENCE,
                Long.toString(run.fence()),
                ATTEMPT,
                Integer.toString(run.info().attempt()),
                "INDEXER_LOCK_KEY",
                lockKey,
                "INDEXER_LOCK_OWNER",
                run.ownerToken(),
                "INDEXER_TRIGGER_ID",
                run.info().triggerId());
    }
}
