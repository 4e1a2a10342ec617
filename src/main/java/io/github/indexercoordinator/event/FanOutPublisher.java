package io.github.indexercoordinator.event;

import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Passes each event to several publishers in order. If one throws, the others still receive the event. */
public final class FanOutPublisher implements EventPublisher {
    private static final Logger LOG = LoggerFactory.getLogger(FanOutPublisher.class);

    private final List<EventPublisher> publishers;

    public FanOutPublisher(List<EventPublisher> publishers) {
        this.publishers = List.copyOf(publishers);
    }

    @Override
    public void publish(CoordinatorEvent event, boolean publishedByStore) {
        publishers.forEach(publisher -> publishTo(publisher, event, publishedByStore));
    }

    private static void publishTo(EventPublisher publisher, CoordinatorEvent event, boolean publishedByStore) {
        try {
            publisher.publish(event, publishedByStore);
        } catch (RuntimeException | Error e) {
            LogLine.at(LOG, Level.WARN)
                    .setCause(e)
                    .log("{} could not publish {}", publisher.getClass().getSimpleName(), event.name());
        }
    }
}
