package io.github.indexercoordinator.store.redis;

import io.vertx.core.json.JsonObject;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;

/**
 * A message that makes all nodes read their jobs' ledgers immediately, after a change that has no event. If Redis loses
 * a pause or resume shortly afterwards, the nodes can then restore it.
 */
public final class RereadNotice {
    private static final String FIELD = "reread";

    private RereadNotice() {}

    public static Request publish(EventNames names) {
        return Request.cmd(Command.PUBLISH)
                .arg(names.requests())
                .arg(names.tag().addTo(JsonObject.of(FIELD, true).encode()));
    }

    public static boolean isIn(JsonObject message) {
        return Boolean.TRUE.equals(message.getValue(FIELD));
    }
}
