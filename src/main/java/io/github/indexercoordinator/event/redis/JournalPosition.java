package io.github.indexercoordinator.event.redis;

import io.github.indexercoordinator.event.EventId;
import io.github.indexercoordinator.event.EventJournal;

/**
 * A position in the two history streams, packed into one {@link EventId}. Both streams number their entries by the
 * same clock, so a position is a millisecond and each stream's progress within it.
 */
record JournalPosition(long millis, Progress runs, Progress skips) {
    private static final long RADIX = 1_000_000;

    /**
     * How far one stream has been read.
     *
     * @param started whether the stream had an entry at or before this position
     * @param nextSequence the first unread sequence number within the millisecond
     */
    record Progress(boolean started, long nextSequence) {
        static final Progress EMPTY = new Progress(false, 0);

        private static Progress decode(long code) {
            return new Progress(code > 1, Math.max(0, code - 2));
        }

        private long code() {
            return started ? Math.min(nextSequence + 2, RADIX - 1) : 1;
        }
    }

    static JournalPosition of(EventId id) {
        long codes = id.count() / EventJournal.IDS_PER_POSITION;
        if (codes < RADIX) {
            // Older nodes, and nodes that cannot reach Redis, issue ids that carry only a time.
            return new JournalPosition(id.millis(), new Progress(true, 0), Progress.EMPTY);
        }
        return new JournalPosition(id.millis(), Progress.decode(codes / RADIX), Progress.decode(codes % RADIX));
    }

    EventId id() {
        return new EventId(millis, (runs.code() * RADIX + skips.code()) * EventJournal.IDS_PER_POSITION);
    }

    JournalPosition at(long other) {
        return other == millis
                ? this
                : new JournalPosition(other, new Progress(runs.started(), 0), new Progress(skips.started(), 0));
    }

    /** A stream entry. */
    record Entry(EventId id, boolean skip, String text) {}

    boolean hasPassed(Entry entry) {
        return entry.id().millis() == millis && entry.id().count() < (entry.skip() ? skips : runs).nextSequence();
    }

    JournalPosition after(Entry entry) {
        JournalPosition moved = at(entry.id().millis());
        Progress read = new Progress(true, entry.id().count() + 1);
        return entry.skip()
                ? new JournalPosition(moved.millis, moved.runs, read)
                : new JournalPosition(moved.millis, read, moved.skips);
    }
}
