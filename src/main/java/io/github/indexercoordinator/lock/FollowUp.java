package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.config.IndexSources;
import io.github.indexercoordinator.event.TriggerOrigin;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.function.Function;

/**
 * Identifies a trigger that nodes derive from stored state: a retry, the catch-up of a missed slot, or the run of a job
 * with {@code after}. The write that accepts it also records its position, so it takes effect once, however many nodes
 * send it and however late it arrives. It always asks for a new run, even with {@code whenBusy: skip}.
 *
 * @param cause {@code retry}, {@code catch-up}, {@code after:JOB} or {@code after:index:NAME}; also the trigger's
 *     source
 * @param position orders the follow-ups of one sequence: a fencing token, or a slot in µs since 1970
 * @param sequence names the follow-ups whose positions can be compared; usually the cause
 */
public record FollowUp(String cause, long position, String sequence) {
    private static final String RETRY = TriggerOrigin.RETRY.source();
    private static final String CATCH_UP = "catch-up";
    private static final String AFTER = "after:";

    public FollowUp(String cause, long position) {
        this(cause, position, cause);
    }

    public static FollowUp retryOf(long failedFence) {
        return new FollowUp(RETRY, failedFence);
    }

    public static FollowUp after(String job, long succeededFence) {
        return new FollowUp(AFTER + job, succeededFence);
    }

    /**
     * The follow-up to a job's change of an index. Each job has its own sequence, because several jobs can change an
     * index and only the fencing tokens of one job are ordered.
     */
    public static FollowUp afterIndex(String index, String job, long fence) {
        return new FollowUp(AFTER + IndexSources.PREFIX + index, fence, "indexes:" + job);
    }

    public static FollowUp catchUpOf(Instant slot) {
        return new FollowUp(CATCH_UP, slot.toEpochMilli() * 1000);
    }

    /**
     * Whether the job still needs this follow-up. A retry or a catch-up is superseded by any newer trigger or job run,
     * and by a {@code cancel}.
     */
    public boolean neededIn(Ledger ledger) {
        if (isCatchUp() && Cancellation.lastTime(ledger).toEpochMilli() * 1000 >= position) {
            return false;
        }
        return !acceptedIn(ledger) && (cause.startsWith(AFTER) || ledger.wantedFence() <= position);
    }

    boolean isRetry() {
        return cause.equals(RETRY);
    }

    boolean isCatchUp() {
        return cause.equals(CATCH_UP);
    }

    boolean acceptedIn(Ledger ledger) {
        return ledger.get(cursor())
                .filter(accepted -> accepted.fence() >= position)
                .isPresent();
    }

    Ledger acceptIn(Ledger ledger) {
        return ledger.with(cursor(), position, JsonObject.of());
    }

    private LedgerField<JsonObject> cursor() {
        return new LedgerField<>("accepted:" + sequence, Function.identity(), Function.identity());
    }
}
