package io.github.indexercoordinator.monitor.history.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.event.EventId;
import io.github.indexercoordinator.monitor.history.redis.JournalPosition.Progress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JournalPositionTest {
    /** A client can resume with an id that it has stored from an earlier release, which only counted its events. */
    @ParameterizedTest
    @ValueSource(strings = {"1790000000000-0", "1790000000000-3", "1790000000000-5000"})
    void idThatCarriesOnlyATimeResumesAtTheStartOfItsMillisecond(String id) {
        JournalPosition position = JournalPosition.of(EventId.parse(id).orElseThrow());

        assertThat(position.millis()).isEqualTo(1_790_000_000_000L);
        assertThat(position.streams()).containsExactly(new Progress(true, 0), Progress.EMPTY, Progress.EMPTY);
    }
}
