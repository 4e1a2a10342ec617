package io.github.indexercoordinator.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.SilenceableStore;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Operations on three Redlock servers, of which only one responds. */
final class LockOperationsTest {
    private final LockOperations operations = new LockOperations(new LockStores(
            IntStream.range(0, 3).mapToObj(LockOperationsTest::server).toList(), 2));

    private static LockStores.Member server(int index) {
        SilenceableStore store = new SilenceableStore("redis-" + index, () -> 1_000_000);
        store.silent = index > 0;
        return new LockStores.Member(store, false, Duration.ofSeconds(1));
    }

    @Test
    void aPauseNeedsAMajority() {
        assertThat(operations
                        .pause("price", new Pause.Order(Duration.ofHours(1), "operator", ""))
                        .cause())
                .isInstanceOf(LockOperations.UnconfirmedException.class);
    }

    @Test
    void anEarlyExpiryReportsThatAStoreHasNotReplied() {
        assertThat(operations
                        .expire(List.of("price"), "web1:1:0000000000000000")
                        .result())
                .isFalse();
    }
}
