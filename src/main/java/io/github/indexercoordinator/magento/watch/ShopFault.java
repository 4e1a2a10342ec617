package io.github.indexercoordinator.magento.watch;

import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * Something that is wrong in a Magento shop.
 *
 * @param subject an indexer or a job
 * @param since when it started, if that is known
 */
public record ShopFault(Kind kind, String subject, String summary, String remedy, Optional<Instant> since) {
    /** The kinds of fault. */
    public enum Kind {
        /** The configuration keeps {@code indexCron} from doing its work. */
        MAGENTO_SETUP,
        /** An index has needed a full reindex for too long. */
        INDEX_INVALID,
        /** An indexer or its view no longer processes changes. */
        VIEW_STUCK;

        /** The kind in the fleet's problem list. */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    ShopFault(Kind kind, String subject, String summary, String remedy) {
        this(kind, subject, summary, remedy, Optional.empty());
    }

    ShopFault withSince(Instant start) {
        return new ShopFault(kind, subject, summary, remedy, Optional.of(start));
    }

    /** Whether it is an error rather than a warning. */
    public boolean isError() {
        return kind == Kind.MAGENTO_SETUP;
    }
}
