package io.github.indexercoordinator.trigger;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.event.CoordinatorEvent.TriggerRejected;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RejectionSubjectTest {
    @Test
    void unknownJobIsNotConfusedWithTheSuggestion() {
        RejectionSubject subject = decode(new KnownJobs(List.of("price")).unknownJobError("prize"));
        assertThat(subject).isEqualTo(new RejectionSubject(Optional.empty(), Optional.of("prize")));
    }

    private static RejectionSubject decode(String error) {
        return RejectionSubject.decode(
                new TriggerRejected(Optional.empty(), Instant.EPOCH, Optional.empty(), "redis", error));
    }
}
