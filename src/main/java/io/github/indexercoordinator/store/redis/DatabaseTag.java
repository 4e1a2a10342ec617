package io.github.indexercoordinator.store.redis;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The Redis database number in each message that a node or CLI command publishes. All databases of a server share its
 * channels, so only this field distinguishes two installations that use the same channel names.
 */
public record DatabaseTag(int database) {
    private static final String FIELD = "redisDatabase";
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");

    /**
     * Adds the field to an encoded JSON object. The field goes first, because readers expect the field {@code late} to
     * be last.
     */
    public String addTo(String message) {
        return prefix() + (message.equals("{}") ? "}" : "," + message.substring(1));
    }

    private String prefix() {
        return "{\"" + FIELD + "\":" + database;
    }

    /** Removes the field, so that an event equals its copies in a node's memory and on its disk. */
    public static JsonObject removeFrom(JsonObject message) {
        message.remove(FIELD);
        return message;
    }

    /** The database number in a message, if it differs from this tag's. The message may be any text. */
    public Optional<Integer> foreignIn(Buffer message) {
        String text = message.toString();
        if (text.startsWith(prefix() + ",") || !text.contains(FIELD)) {
            return Optional.empty();
        }
        return RedisEvents.decode(message)
                .map(json -> String.valueOf(json.getValue(FIELD)))
                .filter(NUMBER.asMatchPredicate())
                .map(Integer::valueOf)
                .filter(number -> number != database);
    }
}
