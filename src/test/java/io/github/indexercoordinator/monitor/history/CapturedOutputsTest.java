package io.github.indexercoordinator.monitor.history;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.indexer.OutputPart;
import io.github.indexercoordinator.store.records.MemoryRecordStore;
import io.github.indexercoordinator.store.records.RecordStore;
import io.github.indexercoordinator.store.records.SharedRecords;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CapturedOutputsTest {
    @Test
    void nodeThatNeverReadTheOutputCopiesItToAReturningStore() {
        RecordStore redis = new MemoryRecordStore(() -> 1);
        RecordStore mysql = new MemoryRecordStore(() -> 1);
        SampleRun run = SampleRun.failed("feed", 1, Instant.EPOCH);
        answer(outputsIn(redis).put(run.released(), OutputPart.whole("disk full\n")));

        assertThat(answer(outputsIn(redis, mysql).records().repair())).isTrue();

        assertThat(answer(outputsIn(mysql).tail(RunReference.of("feed", run.id()), 0))
                        .text())
                .isEqualTo("disk full\n");
    }

    private static CapturedOutputs outputsIn(RecordStore... stores) {
        return new CapturedOutputs(new SharedRecords(List.of(stores), 1));
    }
}
