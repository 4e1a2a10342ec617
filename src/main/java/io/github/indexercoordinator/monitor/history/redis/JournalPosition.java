package io.github.indexercoordinator.monitor.history.redis;

import io.github.indexercoordinator.event.EventId;
import io.github.indexercoordinator.event.EventJournal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A read position in the three Redis history streams, which can be packed into one {@link EventId}. All streams number
 * their entries by the same clock, so a position is a millisecond and each stream's progress within it.
 */
record JournalPosition(long millis, List<Progress> streams) {
    /**
     * The number of streams. In order, they hold runs, skips, and the frequent runs that Magento changelogs trigger.
     */
    private static final int STREAMS = 3;

    private static final long RADIX = 100_000;

    static final JournalPosition START = new JournalPosition(0, Collections.nCopies(STREAMS, Progress.EMPTY));

    /**
     * How far one stream has been read.
     *
     * @param started whether the stream had an entry at or before this position. It is part of the ids that
     *     subscribers have stored.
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
        long codes = id.sequence() / EventJournal.IDS_PER_POSITION;
        if (codes < RADIX) {
            // Older nodes, and nodes that cannot reach Redis, issue ids that carry only a time.
            return START.at(id.epochMillis()).with(0, new Progress(true, 0));
        }
        List<Progress> streams = new ArrayList<>();
        while (streams.size() < STREAMS) {
            streams.add(0, Progress.decode(codes % RADIX));
            codes /= RADIX;
        }
        return new JournalPosition(id.epochMillis(), streams);
    }

    EventId id() {
        long codes = 0;
        for (Progress stream : streams) {
            codes = codes * RADIX + stream.code();
        }
        return new EventId(millis, codes * EventJournal.IDS_PER_POSITION);
    }

    JournalPosition at(long other) {
        if (other == millis) {
            return this;
        }
        return new JournalPosition(
                other,
                streams.stream()
                        .map(stream -> new Progress(stream.started(), 0))
                        .toList());
    }

    JournalPosition with(int stream, Progress progress) {
        List<Progress> changed = new ArrayList<>(streams);
        changed.set(stream, progress);
        return new JournalPosition(millis, changed);
    }

    /** An entry, and the index of its stream. */
    record Entry(EventId id, int stream, String text) {}

    boolean hasPassed(Entry entry) {
        return entry.id().epochMillis() == millis
                && entry.id().sequence() < streams.get(entry.stream()).nextSequence();
    }

    JournalPosition after(Entry entry) {
        return at(entry.id().epochMillis())
                .with(entry.stream(), new Progress(true, entry.id().sequence() + 1));
    }
}
