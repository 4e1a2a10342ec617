package io.github.indexercoordinator.monitor.fleet;

import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Stores the fleet's silences as one shared record per subject (job, node or lock store). If all stores lose a record,
 * notifications for its subject resume.
 */
public record Silences(SharedRecords records) {
    private static final String KIND = "silence";
    private static final Duration LONGEST = Duration.ofDays(30);

    public Silences {
        records.declareLongestTtl(KIND, LONGEST);
    }

    /**
     * A request for a silence. The constructor throws {@link IllegalArgumentException} with a message for the operator.
     */
    public record Order(Duration length, String by, String reason) {
        public Order {
            if (length.toSeconds() < 1 || length.compareTo(LONGEST) > 0) {
                throw new IllegalArgumentException("a silence must last from 1s to 30d");
            }
            if (reason.length() > Pause.MAX_REASON_LENGTH) {
                throw new IllegalArgumentException(
                        "the reason must not exceed " + Pause.MAX_REASON_LENGTH + " characters");
            }
        }
    }

    /** The silences in force, by subject. */
    public Future<Map<String, Silence>> read() {
        return records.list(KIND).map(stored -> {
            Map<String, Silence> bySubject = new HashMap<>();
            stored.forEach(record ->
                    Silence.fromJson(record.value()).ifPresent(silence -> bySubject.put(record.name(), silence)));
            return bySubject;
        });
    }

    /** Replaces the subject's silence. {@code now} must come from a lock store's clock. */
    public Future<Silence> set(String subject, Order order, Instant now) {
        Silence silence = new Silence(now.plus(order.length()), order.by(), order.reason());
        return records.put(KIND, subject, Silence.toJson(Optional.of(silence)), order.length())
                .map(silence);
    }

    /** Removes the subject's silence, and returns whether it had one. */
    public Future<Boolean> clear(String subject) {
        return records.delete(KIND, subject);
    }
}
