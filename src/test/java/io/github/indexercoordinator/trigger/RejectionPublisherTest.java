package io.github.indexercoordinator.trigger;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.trigger.TriggerRejection.Cause;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RejectionPublisherTest {
    private final List<CoordinatorEvent> published = new ArrayList<>();
    private Instant now = Instant.parse("2026-11-30T16:05:00Z");
    private final RejectionPublisher rejections =
            new RejectionPublisher((event, publishedByStore) -> published.add(event), () -> now);

    @Test
    void rejectionsOfOneCauseAreLimitedToTenEventsPerSecond() {
        flood();
        assertEquals(RejectionPublisher.MAX_PER_WINDOW, published.size());
        rejectAfter(Duration.ofMillis(999), Cause.MALFORMED);
        assertEquals(RejectionPublisher.MAX_PER_WINDOW, published.size());
        rejectAfter(Duration.ofMillis(1), Cause.MALFORMED);
        assertEquals(RejectionPublisher.MAX_PER_WINDOW + 1, published.size());
    }

    @Test
    void eachRejectionCauseHasItsOwnRateLimit() {
        flood();
        rejectAfter(Duration.ZERO, Cause.UNKNOWN_INDEXER);

        assertEquals(RejectionPublisher.MAX_PER_WINDOW + 1, published.size());
    }

    @Test
    void settingTheClockBackDoesNotSuppressRejections() {
        flood();
        rejectAfter(Duration.ofHours(-1), Cause.MALFORMED);

        assertEquals(RejectionPublisher.MAX_PER_WINDOW + 1, published.size());
    }

    @Test
    void callerGetsTheRejectionEvenIfItsEventIsSuppressed() {
        TriggerRejection rejection = TriggerRejection.of(Cause.MALFORMED, "no");
        flood();

        assertEquals("no", rejections.reject(rejection, "redis").error());
        assertEquals(RejectionPublisher.MAX_PER_WINDOW, published.size());
    }

    @Test
    void suppressedRejectionDoesNotBuildItsMessage() {
        List<String> builtMessages = new ArrayList<>();
        TriggerRejection rejection =
                new TriggerRejection(Cause.UNKNOWN_INDEXER, Optional.empty(), Optional.empty(), () -> {
                    builtMessages.add("did you mean …?");
                    return "unknown";
                });

        for (int i = 0; i <= RejectionPublisher.MAX_PER_WINDOW; i++) {
            rejections.publish(rejection, "redis");
        }

        assertEquals(RejectionPublisher.MAX_PER_WINDOW, published.size());
        assertEquals(RejectionPublisher.MAX_PER_WINDOW, builtMessages.size());
    }

    private void flood() {
        for (int i = 0; i < 100; i++) {
            rejectAfter(Duration.ZERO, Cause.MALFORMED);
        }
    }

    private void rejectAfter(Duration pause, Cause cause) {
        now = now.plus(pause);
        assertEquals(
                "no",
                rejections.reject(TriggerRejection.of(cause, "no"), "redis").error());
    }
}
