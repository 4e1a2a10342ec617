package io.github.indexercoordinator.testing;

import io.github.indexercoordinator.node.http.ChallengeKeys;
import io.github.indexercoordinator.store.records.MemoryRecordStore;
import io.github.indexercoordinator.store.records.SharedRecords;
import java.util.List;

/** Challenge keys for an HTTP server that is tested without a node. */
public final class TestKeys {
    private TestKeys() {}

    public static ChallengeKeys inMemory() {
        VirtualTime time = new VirtualTime();
        return new ChallengeKeys(new SharedRecords(List.of(new MemoryRecordStore(() -> 1)), 1), time, time);
    }
}
