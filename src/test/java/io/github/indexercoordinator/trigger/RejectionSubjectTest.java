package io.github.indexercoordinator.trigger;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.event.CoordinatorEvent.TriggerRejected;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.EventReader;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RejectionSubjectTest {
    @Test
    void unknownJobIsNotConfusedWithTheSuggestion() {
        RejectionSubject subject = decode(new KnownJobs(List.of("price")).unknownJobError("prize"));
        assertThat(subject).isEqualTo(new RejectionSubject(Optional.empty(), Optional.of("prize")));
    }

    @Test
    void unknownJobIsRecognizedWhateverTheErrorSays() {
        TriggerRejection reworded = TriggerRejection.ofUnknownJob("prize", Optional.empty(), () -> "no such job");
        TriggerRejected sent =
                new RejectionPublisher((event, published) -> {}, InstantSource.system()).reject(reworded, "redis");

        TriggerRejected received = (TriggerRejected) EventReader.read(new EventJson("web1").write(sent))
                .orElseThrow()
                .event();

        assertThat(received.indexer()).isEmpty();
        assertThat(RejectionSubject.decode(received).unknownJob()).contains("prize");
    }

    private static RejectionSubject decode(String error) {
        return RejectionSubject.decode(
                new TriggerRejected(Optional.empty(), Instant.EPOCH, Optional.empty(), "redis", error));
    }
}
