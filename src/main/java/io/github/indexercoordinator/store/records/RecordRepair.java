package io.github.indexercoordinator.store.records;

import io.github.indexercoordinator.store.records.RecordStore.Entry;
import io.github.indexercoordinator.store.records.Snapshot.Copy;
import io.github.indexercoordinator.store.records.Snapshot.Replica;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Copies records of one kind to the stores that missed their writes. A copy has the version and text of its original,
 * and expires no later than the original.
 */
final class RecordRepair {
    /**
     * The age below which a copy counts as recent. It exceeds the interval at which nodes rewrite their heartbeat
     * records and the record that names the sender of notifications.
     */
    private static final Duration RECENT = Duration.ofSeconds(15);

    private RecordRepair() {}

    /**
     * Reads all stores. If any is behind, reads them again and copies the missing records from the second read. A
     * copy's remaining lifetime is measured in the second read, but counts from the target store's time in the first.
     * No delay can therefore make a copy outlive its original.
     *
     * @return whether anything was copied; never fails
     */
    static Future<Boolean> run(Supplier<Future<Snapshot>> read) {
        return read.get()
                .compose(first -> {
                    List<Replica> behind = first.replicas().stream()
                            .filter(replica -> !missedBy(replica, first).isEmpty())
                            .toList();
                    return behind.isEmpty()
                            ? Future.succeededFuture(false)
                            : read.get().compose(second -> update(behind, second));
                })
                .otherwise(false);
    }

    private static Future<Boolean> update(List<Replica> behind, Snapshot source) {
        List<Future<Boolean>> updates = behind.stream()
                .map(target ->
                        copy(target, source.kind(), missedBy(target, source)).otherwise(false))
                .toList();
        return Future.all(updates).map(all -> updates.stream().anyMatch(Future::result));
    }

    private static List<Copy> missedBy(Replica replica, Snapshot snapshot) {
        return snapshot.newest().values().stream()
                .filter(newest -> newest.readable() && hasMissed(replica, newest))
                .toList();
    }

    /**
     * Whether a store lacks the newest write. A write that is still in flight, or whose copies are about to expire,
     * does not count as missed.
     */
    private static boolean hasMissed(Replica replica, Copy newest) {
        Copy own = replica.copies().get(newest.entry().name());
        if (own == null) {
            return newest.entry().timeLeft().compareTo(Snapshot.WRITE_SPREAD) > 0;
        }
        boolean onItsWay = isYounger(newest, Snapshot.WRITE_SPREAD) && isYounger(own, RECENT);
        return !own.isSameWrite(newest) && !onItsWay;
    }

    private static boolean isYounger(Copy copy, Duration limit) {
        return copy.record().filter(record -> record.age().compareTo(limit) < 0).isPresent();
    }

    /**
     * Writes one copy at a time, so that lease renewals do not queue behind them, and stops at the first failure.
     * Splitting the list in halves keeps the chain of futures too short to overflow the stack.
     */
    private static Future<Boolean> copy(Replica target, String kind, List<Copy> copies) {
        if (copies.size() <= 1) {
            return copies.isEmpty()
                    ? Future.succeededFuture(false)
                    : copy(target, kind, copies.get(0).entry());
        }
        int half = copies.size() / 2;
        return copy(target, kind, copies.subList(0, half))
                .compose(first ->
                        copy(target, kind, copies.subList(half, copies.size())).map(second -> first || second));
    }

    private static Future<Boolean> copy(Replica target, String kind, Entry source) {
        Copy own = target.copies().get(source.name());
        // Writers that reached different stores can pick the same version.
        boolean tied = own != null && own.entry().version() == source.version();
        Entry entry = new Entry(
                source.name(), source.version(), source.text(), source.timeLeft(), OptionalLong.of(target.clock()));
        return target.store().write(kind, entry, tied ? source.version() : source.version() - 1);
    }
}
