package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.lock.LastRun;
import java.util.Map;

/** The environment variables that describe a run to its command. */
public final class CommandEnvironment {
    public static final String JOB = "INDEXER_ID";
    public static final String RUN_ID = "INDEXER_RUN_ID";
    public static final String FENCE = "INDEXER_FENCE";
    public static final String ATTEMPT = "INDEXER_ATTEMPT";

    private CommandEnvironment() {}

    /**
     * Returns the variables for a run: its job, id, fencing token, attempt, lock and trigger id.
     *
     * @param lockKey the Redis key of the job's lock
     */
    public static Map<String, String> of(String indexer, LastRun run, String lockKey) {
        return Map.of(
                JOB,
                indexer,
                RUN_ID,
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
