package io.github.indexercoordinator.monitor.fleet.snapshot;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.JobPolicy;
import io.github.indexercoordinator.config.WhenBusy;
import io.github.indexercoordinator.lock.Holder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SignOfLifeTest {
    private static final IndexerSettings SETTINGS = new IndexerSettings(
            "price",
            List.of("true"),
            "/",
            Duration.ZERO,
            ofSeconds(60),
            ofSeconds(10),
            Duration.ZERO,
            Duration.ZERO,
            Map.of(),
            List.of(),
            WhenBusy.SKIP,
            List.of(),
            0,
            JobPolicy.DEFAULT);

    @ParameterizedTest
    @CsvSource({
        "56, renewed 4 s ago, true",
        "30, renewed 30 s ago, true",
        "14, no heartbeat for 46 s, false",
        "90, renewed 0 s ago, true"
    })
    void holderIsNotAliveAfterMoreThanThreeMissedHeartbeats(int left, String text, boolean alive) {
        SignOfLife sign = seen("web1:7:0123456789abcdef", left).orElseThrow();
        assertEquals(text, sign.text());
        assertEquals(alive, sign.alive());
    }

    @Test
    void externalOrRevokedLockHasNoSignOfLife() {
        assertEquals(Optional.empty(), seen("shell", 14));
        assertEquals(Optional.empty(), seen("revoked:web1:7:0123456789abcdef", 14));
    }

    private static Optional<SignOfLife> seen(String owner, int left) {
        return SignOfLife.of(
                new Holder("price", owner, Optional.of(ofSeconds(left)), "redis", Optional.empty(), Optional.empty()),
                SETTINGS);
    }
}
