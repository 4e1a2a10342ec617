package io.github.indexercoordinator.config.yaml;

import org.jspecify.annotations.Nullable;

/** A value that does not fit its key; the message says what would, and shows no secret. */
public final class UnfitException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient @Nullable Place place;

    public UnfitException(String message) {
        this(null, message);
    }

    public UnfitException(@Nullable Place place, String message) {
        super(message);
        this.place = place;
    }

    /** The place of the invalid part of a value, if it is known. */
    public Place placeOr(Place whole) {
        return place == null ? whole : place;
    }
}
