package io.github.indexercoordinator.magento.plan;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/**
 * A row of Magento's {@code indexer_state} or {@code mview_state}.
 *
 * @param updated the time of the last change in UTC, such as {@code 2026-11-30 23:05:59}; may be empty
 */
public record IndexerState(String status, String updated) {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss");

    public static final IndexerState UNKNOWN = new IndexerState("", "");

    /** Whether Magento skips a view in this state. */
    public boolean blocksUpdates() {
        return working() || status.equals("suspended");
    }

    public boolean working() {
        return status.equals("working");
    }

    public boolean invalid() {
        return status.equals("invalid");
    }

    public boolean valid() {
        return status.equals("valid");
    }

    /** The time of the last change; empty if the row was never changed or the time cannot be parsed. */
    public Optional<Instant> changedAt() {
        try {
            return Optional.of(LocalDateTime.parse(updated, TIME).toInstant(ZoneOffset.UTC));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }
}
