package io.github.indexercoordinator.event;

import io.vertx.core.json.JsonObject;
import java.util.Optional;

/**
 * An event together with its JSON.
 *
 * @param node the node that published it
 * @param json the original, including fields that this version does not know; must not be modified
 */
public record PublishedEvent(String node, CoordinatorEvent event, JsonObject json) {
    /** The event, if it has this type. */
    public <T extends CoordinatorEvent> Optional<T> as(Class<T> type) {
        return Optional.of(event).filter(type::isInstance).map(type::cast);
    }
}
