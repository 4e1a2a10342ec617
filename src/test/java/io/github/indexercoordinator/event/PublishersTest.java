package io.github.indexercoordinator.event;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PublishersTest {
    @Test
    void publisherThatThrowsDoesNotAffectOtherPublishers() {
        List<String> published = new ArrayList<>();
        EventPublisher broken = (event, publishedByStore) -> {
            throw new IllegalStateException("broken on purpose");
        };
        EventPublisher working = (event, publishedByStore) -> published.add(event.name() + " " + publishedByStore);

        new FanOutPublisher(List.of(working, broken, working)).publish(SampleEvents.won(), true);

        assertEquals(List.of("lock-won true", "lock-won true"), published);
    }
}
