package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Reads a stored JSON object field by field. A value of the wrong type is noted and read as absent. */
final class FieldReader {
    private final JsonObject json;
    private final JsonObject unread;
    private final List<String> invalid;

    FieldReader(JsonObject json) {
        this(json, new ArrayList<>());
    }

    private FieldReader(JsonObject json, List<String> invalid) {
        this.json = json;
        this.unread = new JsonObject().mergeIn(json);
        this.invalid = invalid;
    }

    long number(String name) {
        return read(name, Number.class, 0).longValue();
    }

    int count(String name) {
        return read(name, Number.class, 0).intValue();
    }

    String text(String name) {
        return read(name, String.class, "");
    }

    FieldReader object(String name) {
        return new FieldReader(read(name, JsonObject.class, new JsonObject()), invalid);
    }

    Set<String> names() {
        return json.fieldNames();
    }

    /** The fields that have not been read. */
    JsonObject unread() {
        return unread;
    }

    /** The names of all fields with a value of the wrong type, including those of nested objects. */
    List<String> invalid() {
        return invalid;
    }

    private <T> T read(String name, Class<T> type, T absent) {
        Object value = json.getValue(name);
        unread.getMap().remove(name);
        if (type.isInstance(value)) {
            return type.cast(value);
        }
        if (value != null) {
            invalid.add(name);
        }
        return absent;
    }
}
