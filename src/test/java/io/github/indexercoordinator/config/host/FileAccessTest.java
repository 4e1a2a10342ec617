package io.github.indexercoordinator.config.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.testing.Eventually;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class FileAccessTest {
    private final CompletableFuture<String> response = new CompletableFuture<>();
    private final AtomicInteger threads = new AtomicInteger();
    private final String path = "/mnt/" + UUID.randomUUID();

    private String hang() {
        threads.incrementAndGet();
        return response.join();
    }

    @AfterEach
    void recover() {
        response.complete("late");
    }

    @Test
    void stuckFileAccessTimesOutAndLaterAccessesUseNoThread() throws Exception {
        assertThatThrownBy(
                        () -> FileAccess.to(path).within(Duration.ofMillis(1)).call(this::hang))
                .hasMessageStartingWith(path + " does not respond");
        for (int i = 0; i < 100; i++) {
            assertThat(FileAccess.to(path).start(this::hang)).isCompletedExceptionally();
        }

        assertThat(threads).hasValueLessThanOrEqualTo(1);
        assertThat(FileAccess.to(path + "-other").call(() -> "unaffected")).isEqualTo("unaffected");
    }

    @Test
    void aLateResultIsDiscardedAndThePathWorksAgain() throws Exception {
        CompletableFuture<String> discarded = new CompletableFuture<>();
        assertThatThrownBy(
                        () -> FileAccess.to(path).within(Duration.ofMillis(1)).call(this::hang, discarded::complete))
                .isInstanceOf(FileAccess.NoResponseException.class);

        response.complete("late");

        assertThat(discarded.get(1, TimeUnit.MINUTES)).isEqualTo("late");
        assertThat(FileAccess.to(path).call(() -> "again")).isEqualTo("again");
    }

    @Test
    void aReplacedMountIsUsedAlthoughTheOldAccessNeverReturns() throws Exception {
        FileAccess access = FileAccess.to(path).within(Duration.ofMillis(50));
        assertThatThrownBy(() -> access.call(this::hang)).isInstanceOf(FileAccess.NoResponseException.class);

        assertThat(Eventually.retryUntilSuccess(() -> access.call(() -> "new mount")))
                .isEqualTo("new mount");
        assertThat(FileAccess.to(path).call(() -> "again")).isEqualTo("again");
    }
}
