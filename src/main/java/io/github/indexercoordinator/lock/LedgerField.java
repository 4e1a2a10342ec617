package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Declares a typed value that a feature keeps in a job's {@link Ledger}, stored as {@code fields.NAME}.
 *
 * <p>Each value has a <em>tag</em>, and the value with the highest tag wins when copies are merged. The tag is the
 * fencing token of the run that the value describes or, for a value that belongs to no run, a time in microseconds
 * since 1970.
 *
 * <p>Nodes of version 0.1 never update a field and may restore an older value, so check the tag before relying on a
 * value. A field cannot be removed, only superseded. Decoded values are shared, so never modify one.
 */
public record LedgerField<T>(String name, Function<T, JsonObject> encoder, Function<JsonObject, T> decoder) {
    /**
     * A value and its tag.
     *
     * @param fence the fencing token of the run that the value describes, or a time in µs since 1970
     */
    public record Tagged<T>(long fence, T value) {}

    /** A value in the form that any node can merge without knowing its type. */
    public static final class Stored {
        private static final Comparator<Stored> ORDER = Comparator.comparingLong(Stored::fence)
                .thenComparingLong(Stored::revision)
                .thenComparing(Stored::json);

        private final long fence;
        private final long revision;
        private final String json;

        /** Caches the decoded value. */
        private volatile @Nullable Decoded decoded;

        /** @param revision orders the values that are written with the same tag */
        Stored(long fence, long revision, String json) {
            this.fence = fence;
            this.revision = revision;
            this.json = json;
        }

        long fence() {
            return fence;
        }

        long revision() {
            return revision;
        }

        String json() {
            return json;
        }

        boolean supersedes(@Nullable Stored other) {
            return other == null || fence > other.fence || (fence == other.fence && revision > other.revision);
        }

        Stored merge(Stored other) {
            return ORDER.compare(this, other) >= 0 ? this : other;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Stored stored && ORDER.compare(this, stored) == 0;
        }

        @Override
        public int hashCode() {
            return json.hashCode();
        }

        @Override
        public String toString() {
            return fence + "." + revision + " " + json;
        }
    }

    private record Decoded(LedgerField<?> by, Tagged<?> value) {}

    /** The stored form of a value that replaces {@code current}. */
    Stored encode(long fence, T value, @Nullable Stored current) {
        JsonObject tree = encoder.apply(value);
        String json = tree.encode();
        long revision = 0;
        if (current != null && current.fence() == fence) {
            revision = current.json().equals(json) ? current.revision() : current.revision() + 1;
        }
        Stored stored = new Stored(fence, revision, json);
        // Fills the cache from the JSON, because the decoded value can differ from the original, for example in the
        // precision of a time.
        var unused = decode(stored, () -> tree);
        return stored;
    }

    /**
     * Decodes a value. Empty if the decoder rejects it, because one bad value must not make the rest of the ledger
     * unusable.
     */
    Optional<Tagged<T>> decode(Stored stored) {
        return decode(stored, () -> new JsonObject(stored.json()));
    }

    @SuppressWarnings("unchecked")
    private Optional<Tagged<T>> decode(Stored stored, Supplier<JsonObject> json) {
        try {
            Decoded known = stored.decoded;
            if (known == null || !known.by().equals(this)) {
                known = new Decoded(this, new Tagged<>(stored.fence(), decoder.apply(json.get())));
                stored.decoded = known;
            }
            return Optional.of((Tagged<T>) known.value());
        } catch (RuntimeException malformed) {
            return Optional.empty();
        }
    }
}
