package io.github.indexercoordinator.config.yaml;

import org.jspecify.annotations.Nullable;

/** A value is invalid for its key. The message says what is expected, and shows no secret. */
public final class InvalidValueException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient @Nullable Place place;

    public InvalidValueException(String message) {
        this(null, message);
    }

    public InvalidValueException(@Nullable Place place, String message) {
        super(message);
        this.place = place;
    }

    /** The location of the invalid part of a value, or {@code whole} if that is unknown. */
    public Place placeOr(Place whole) {
        return place == null ? whole : place;
    }
}
