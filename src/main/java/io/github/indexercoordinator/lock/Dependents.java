package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Records a job's last success, and its last change of each Magento index. Each record lists the <em>dependents</em>:
 * the jobs that named this job or index in {@code after} at that time. A dependent that is added later therefore does
 * not react to an old result. Each index has its own fields, so a run that does not change an index cannot erase an
 * earlier change.
 */
public final class Dependents {
    private static final LedgerField<JsonArray> SUCCESS = jobList("dependents");

    private Dependents() {}

    public static Ledger recordSuccess(Ledger ledger, long fence, List<String> dependents) {
        return dependents.isEmpty() ? ledger : ledger.with(SUCCESS, fence, hashes(dependents));
    }

    /** The fencing token of the upstream job's last success, if this job was one of its dependents at that time. */
    public static Optional<Long> lastSuccessFence(Ledger upstream, String dependent) {
        return fenceFor(upstream, SUCCESS, dependent);
    }

    /**
     * Records an update of an index. Its dependents become due only with {@link #recordIndexed}, after Magento's cache
     * has been purged.
     */
    public static Ledger recordUpdate(Ledger ledger, long fence, String index) {
        return ledger.with(updated(index), fence, JsonObject.of());
    }

    /** Whether an index has been updated since the last call of {@link #recordIndexed} for it. */
    public static boolean awaitsPurge(Ledger ledger, String index) {
        return fenceOf(ledger, updated(index)) > fenceOf(ledger, indexed(index));
    }

    /** Makes the dependents of an index due. */
    public static Ledger recordIndexed(Ledger ledger, long fence, String index, List<String> dependents) {
        return ledger.with(indexed(index), fence, hashes(dependents));
    }

    /** The fencing token of the last run that made this dependent of an index due. */
    public static Optional<Long> lastIndexedFence(Ledger upstream, String index, String dependent) {
        return fenceFor(upstream, indexed(index), dependent);
    }

    private static Optional<Long> fenceFor(Ledger upstream, LedgerField<JsonArray> field, String dependent) {
        return upstream.get(field)
                .filter(jobs -> jobs.value().contains(TriggerRequest.key(dependent)))
                .map(LedgerField.Tagged::fence);
    }

    private static long fenceOf(Ledger ledger, LedgerField<?> field) {
        return ledger.get(field).map(tagged -> tagged.fence()).orElse(0L);
    }

    private static LedgerField<JsonObject> updated(String index) {
        return new LedgerField<>("updated:" + index, Function.identity(), Function.identity());
    }

    private static LedgerField<JsonArray> indexed(String index) {
        return jobList("indexed:" + index);
    }

    private static LedgerField<JsonArray> jobList(String name) {
        return new LedgerField<>(
                name, jobs -> JsonObject.of("jobs", jobs), json -> json.getJsonArray("jobs", JsonArray.of()));
    }

    /** Hashes the job names, because the size of a ledger is limited. */
    private static JsonArray hashes(List<String> jobs) {
        return new JsonArray(jobs.stream().map(TriggerRequest::key).toList());
    }
}
