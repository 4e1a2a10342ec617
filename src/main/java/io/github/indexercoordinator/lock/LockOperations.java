package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.lock.LockStore.Lock;
import io.github.indexercoordinator.lock.LockStore.LockEvent;
import io.github.indexercoordinator.lock.LockStore.View;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.lock.LockStores.Member;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The operator's actions on locks, such as status, pause, resume and revoke. Nodes and commands both use them. A change
 * goes to every store that responds. A change to a ledger fails unless a quorum has applied it, whereas a revocation
 * succeeds if any store has. May be used from any thread.
 *
 * @param precondition checked with each store's atomic write of a changed ledger
 */
public record LockOperations(LockStores stores, Precondition precondition) {
    private static final int MAX_ATTEMPTS = 20;
    /** No lock has this owner token, so a write with it changes only the ledger. */
    static final String NO_OWNER = "-";

    /**
     * The operator who last freed a revoked lock. Writing this field changes the ledger, so that a renewal that is
     * already in flight conflicts instead of taking the lock again.
     */
    private static final LedgerField<String> FREED_BY =
            new LedgerField<>("freed", by -> JsonObject.of("by", by), json -> json.getString("by", ""));

    public LockOperations(LockStores stores) {
        this(stores, Precondition.NONE);
    }

    /** These operations, except that a change to a ledger fails unless the precondition holds. */
    public LockOperations onlyIf(Precondition seen) {
        return new LockOperations(stores, seen);
    }

    /**
     * The result of a change.
     *
     * @param ledger the ledger after the change
     * @param storeErrors the error of each store that has not received the change, by store name
     */
    public record Changed(LockStatus before, Ledger ledger, Map<String, String> storeErrors) {
        public LockStatus after() {
            return new LockStatus(
                    before.name(),
                    ledger,
                    before.clockMicros(),
                    before.holders(),
                    before.copies(),
                    before.storeErrors());
        }
    }

    /** The result of {@link #revoke}. */
    public sealed interface Revocation {
        /**
         * The lock was revoked.
         *
         * @param published whether a store has published the event
         */
        record Revoked(boolean published) implements Revocation {}

        /**
         * Nothing was revoked, because the holder has changed, or holds a {@code GET_LOCK} that only it can release.
         */
        record Unchanged(LockStatus now) implements Revocation {}

        /**
         * A write failed, and no store has confirmed the revocation. It may still have been applied.
         *
         * @param explanation the error and the remedy, for the operator
         */
        record Unconfirmed(String explanation) implements Revocation {}
    }

    /** Too few stores have confirmed a change, so it may or may not take effect. */
    public static final class UnconfirmedException extends Exception {
        public UnconfirmedException(String explanation) {
            super(explanation);
        }
    }

    /** Explains to the operator why an operation failed. */
    public static String explain(Throwable failure) {
        boolean responded =
                failure instanceof LedgerFault.NewerFormatException || failure instanceof UnconfirmedException;
        return (responded ? "" : "no lock store responds: ") + failure.getMessage();
    }

    /** Reads the lock of a job or group. */
    public Future<LockStatus> status(String name) {
        return merge(
                name,
                stores.members().stream()
                        .map(member -> member.store().read(List.of(name)))
                        .toList(),
                Optional.empty());
    }

    /**
     * The {@link #status} of each name, in the same order. See {@link LockStore#readEach} for the limits.
     *
     * @param earlier returns, for a name, the unmodified result of an earlier call, so that unchanged ledgers are not
     *     parsed again
     */
    public List<Future<LockStatus>> statusOfEach(List<String> names, Function<String, Optional<LockStatus>> earlier) {
        List<List<Future<View>>> byStore = stores.members().stream()
                .map(member -> member.store().readEach(names))
                .toList();
        return IntStream.range(0, names.size())
                .mapToObj(i -> merge(
                        names.get(i),
                        byStore.stream().map(reads -> reads.get(i)).toList(),
                        earlier.apply(names.get(i))))
                .toList();
    }

    /** @param reads one for each store, in the order of the members */
    private Future<LockStatus> merge(String name, List<Future<View>> reads, Optional<LockStatus> earlier) {
        return Future.join(reads).transform(all -> {
            Map<String, View> views = new LinkedHashMap<>();
            Map<String, String> storeErrors = new LinkedHashMap<>();
            for (int i = 0; i < reads.size(); i++) {
                String store = stores.members().get(i).name();
                if (reads.get(i).succeeded()) {
                    views.put(store, reads.get(i).result());
                } else {
                    storeErrors.put(store, String.valueOf(reads.get(i).cause().getMessage()));
                }
            }
            return views.isEmpty()
                    ? Future.failedFuture(String.join("; ", storeErrors.values()))
                    : Future.succeededFuture(LockStatus.of(name, views, storeErrors, earlier));
        });
    }

    /**
     * The {@linkplain LockStore#namedSocketLocks named socket locks} that are held, at most
     * {@link Limits#DOOR_LOCKS_SHOWN}. Never fails.
     */
    public Future<List<LockStatus>> namedSocketLocks() {
        List<Future<List<String>>> known = stores.members().stream()
                .map(member -> member.store().namedSocketLocks())
                .toList();
        return Future.join(known)
                .transform(all -> {
                    List<Future<LockStatus>> reads = known.stream()
                            .filter(Future::succeeded)
                            .flatMap(names -> names.result().stream())
                            .distinct()
                            .sorted()
                            .limit(Limits.DOOR_LOCKS_SHOWN)
                            .map(this::status)
                            .toList();
                    return Future.join(reads).transform(done -> Future.succeededFuture(reads));
                })
                .map(reads -> reads.stream()
                        .filter(Future::succeeded)
                        .map(Future::result)
                        .filter(status -> status.holder().isPresent())
                        .toList());
    }

    /** The named socket locks that have lapsed in MySQL, at most {@link Limits#DOOR_LOCKS_SHOWN}. */
    public Future<List<LockStatus>> lapsedSocketLocks() {
        return stores.grantor()
                .map(LockStore::lapsedSocketLocks)
                .orElseGet(() -> Future.succeededFuture(List.of()))
                .compose(names -> Future.all(names.stream()
                                .limit(Limits.DOOR_LOCKS_SHOWN)
                                .map(this::status)
                                .toList())
                        .map(all -> all.<LockStatus>list()));
    }

    /** Pauses a job, replacing any earlier pause. A run in progress continues. */
    public Future<Changed> pause(String job, Pause.Order order) {
        return change(
                job, status -> replacePause(status, status.ledger().pause().followedBy(order, status.clockMicros())));
    }

    /** Pauses a job, unless it is paused for longer already. */
    public Future<Changed> pauseAtLeast(String job, Pause.Order order) {
        return change(job, status -> {
            Pause next = status.ledger().pause().followedBy(order, status.clockMicros());
            return status.ledger().pause().untilMicros() > next.untilMicros()
                    ? status.ledger()
                    : Suspensions.replacePause(
                            ExtendedPause.keep(status.ledger(), next, status.clockMicros()),
                            next,
                            status.clockMicros());
        });
    }

    /** Ends a pause. {@link Changed#before()} shows whether there was one. */
    public Future<Changed> resume(String job) {
        return change(job, LockOperations::resumed);
    }

    /**
     * Ends a job's pause only if it has this reason. If {@link #pauseAtLeast} replaced a shorter pause with it, the
     * shorter pause applies again.
     */
    public Future<Changed> resume(String job, String reason) {
        return change(
                job,
                status -> status.ledger().pause().reason().equals(reason)
                        ? replacePause(status, ExtendedPause.restored(status.ledger(), status.clockMicros()))
                        : status.ledger());
    }

    private static Ledger resumed(LockStatus status) {
        return replacePause(status, status.ledger().pause().ended(status.clockMicros()));
    }

    private static Ledger replacePause(LockStatus status, Pause next) {
        return Suspensions.replacePause(status.ledger(), next, status.clockMicros());
    }

    /**
     * Drops a job's queued trigger and planned retry. A run in progress continues, but is not restarted if it is
     * interrupted.
     */
    public Future<Changed> dropPending(String job, String by) {
        return change(job, status -> {
            // If a run with onInterrupt: fail has already died, record that first. After the cancel, it would never be
            // reported.
            Ledger ledger = AtMostOnce.abandonExpired(status.ledger(), status.observation(), NO_OWNER)
                    .orElse(status.ledger());
            return Cancellation.dropPending(ledger, by, status.clockMicros());
        });
    }

    /** Records that the job's runs that were due until now are no longer expected. */
    public Future<Changed> dismissMissedRuns(String job) {
        return change(job, status -> Cancellation.dismissMissedRuns(status.ledger(), status.clockMicros()));
    }

    /** Merges a known ledger into the stores, to restore what they have lost. */
    public Future<Changed> restore(String name, Ledger known) {
        return change(name, status -> known);
    }

    /** Sets a ledger field that belongs to no run. The newest write wins. */
    public <T> Future<Changed> set(String job, LedgerField<T> field, T value) {
        return change(job, status -> status.ledger().withNewest(field, status.clockMicros(), value));
    }

    private Future<Changed> change(String job, Function<LockStatus, Ledger> request) {
        return status(job).compose(status -> {
            for (Copy copy : status.copies().values()) {
                if (copy.newerFormat()) {
                    return Future.failedFuture(new LedgerFault.NewerFormatException(
                            job, copy.fault().orElseThrow()));
                }
            }
            precondition.check(status);
            Consumer<Ledger> recheck =
                    stored -> precondition.check(status, status.ledger().merge(stored));
            Ledger next = request.apply(status);
            Map<String, String> storeErrors = new LinkedHashMap<>(status.storeErrors());
            List<Future<View>> writes = new ArrayList<>();
            for (Member member : stores.members()) {
                Optional.ofNullable(status.copies().get(member.name()))
                        .map(copy ->
                                copy.withUnknownFieldsOfNewest(status.copies().values()))
                        .ifPresent(copy -> writes.add(write(member.store(), job, copy, next, recheck, MAX_ATTEMPTS)
                                .onFailure(
                                        cause -> storeErrors.put(member.name(), String.valueOf(cause.getMessage())))));
            }
            return Future.join(writes).transform(done -> {
                long applied = writes.stream().filter(Future::succeeded).count();
                if (applied >= stores.quorum()) {
                    return Future.succeededFuture(
                            new Changed(status, status.ledger().merge(next), storeErrors));
                }
                for (Future<View> write : writes) {
                    if (applied == 0 && write.cause() instanceof Precondition.FailedException refusal) {
                        return Future.failedFuture(refusal);
                    }
                }
                String errors = String.join("; ", storeErrors.values());
                return applied == 0
                        ? Future.failedFuture(errors)
                        : Future.failedFuture(new UnconfirmedException(
                                "only a minority of the lock stores has the change, so it may not take effect;"
                                        + " repeat it when a majority responds (" + errors + ")"));
            });
        });
    }

    /** Merges a ledger into a store's copy, without changing any lock. */
    static Future<View> mergeInto(LockStore store, String job, Copy copy, Ledger next) {
        return write(store, job, copy, next, stored -> {}, MAX_ATTEMPTS);
    }

    /** @param recheck receives the stored ledger after a conflict, and throws to prevent a further attempt */
    private static Future<View> write(
            LockStore store, String job, Copy copy, Ledger next, Consumer<Ledger> recheck, int tries) {
        Ledger joined = copy.ledger().merge(next);
        return store.write(Write.release(List.of(job), copy, joined, NO_OWNER, Optional.empty()))
                .compose(view -> {
                    if (view.applied()) {
                        return Future.succeededFuture(view);
                    }
                    if (tries == 0) {
                        return Future.failedFuture(store.name() + " has too many concurrent changes; try again");
                    }
                    Copy stored = Copy.of(view.ledgerText());
                    recheck.accept(stored.ledger());
                    return write(store, job, stored, next, recheck, tries - 1);
                });
    }

    /**
     * A request to revoke a lock.
     *
     * @param names the job's own lock, followed by the locks that are held with it
     * @param ownerToken the holder that the operator has seen. A different holder keeps the lock.
     * @param immediately whether to release the locks at once, instead of when the holder has stopped or its lease
     *     expires
     * @param by the operator's name
     * @param event published with the write
     */
    public record Revoke(List<String> names, String ownerToken, boolean immediately, String by, LockEvent event) {}

    /**
     * Revokes a lock. The run is not repeated, and its node stops it no later than at the next heartbeat. The lock of
     * an external program is deleted. A run that has completed, and whose lock is left to expire, keeps its result and
     * its retry.
     */
    public Future<Revocation> revoke(Revoke request) {
        Map<LockStore, Future<Boolean>> all = new LinkedHashMap<>();
        stores.members().forEach(member -> all.put(member.store(), revoke(member.store(), request, MAX_ATTEMPTS)));
        return Future.join(List.copyOf(all.values())).transform(joined -> {
            Set<LockStore> done = new HashSet<>();
            List<String> writeErrors = new ArrayList<>();
            all.forEach((store, revoked) -> {
                if (revoked.succeeded() && revoked.result()) {
                    done.add(store);
                } else if (revoked.cause() instanceof WriteFailure failure) {
                    writeErrors.add(store.name() + ": " + failure.getMessage());
                }
            });
            if (!done.isEmpty()) {
                return Future.succeededFuture(
                        new Revocation.Revoked(done.stream().anyMatch(LockStore::publishesEvents)));
            }
            if (!writeErrors.isEmpty()) {
                return Future.succeededFuture(new Revocation.Unconfirmed(
                        "the lock may not be revoked, because no lock store has confirmed the change;"
                                + " check the lock and try again (" + String.join("; ", writeErrors) + ")"));
            }
            return status(request.names().get(0)).map(Revocation.Unchanged::new);
        });
    }

    /**
     * Frees those of these locks that have exactly this owner token, as their expiry would, without changing the
     * ledger. The caller must have proof that the owner's work has ended. Never fails.
     *
     * @param names the job's own lock, followed by the locks that are held with it
     * @return whether every store has confirmed that the token holds none of them any more
     */
    public Future<Boolean> expire(List<String> names, String ownerToken) {
        return Future.join(stores.members().stream()
                        .map(Member::store)
                        .map(store ->
                                store.read(names).compose(view -> expire(store, names, ownerToken, view, MAX_ATTEMPTS)))
                        .toList())
                .transform(all -> Future.succeededFuture(all.succeeded()));
    }

    private static Future<Void> expire(LockStore store, List<String> names, String token, View view, int tries) {
        if (view.applied()
                || view.locks().stream().noneMatch(lock -> lock.owner().equals(token))) {
            return Future.succeededFuture();
        }
        if (tries == 0) {
            return Future.failedFuture(store.name() + " has too many concurrent changes");
        }
        String ledger = view.ledgerText();
        return store.write(new Write(names, ledger, ledger, token, "", Duration.ZERO, Optional.empty()))
                .compose(reply -> expire(store, names, token, reply, tries - 1));
    }

    /**
     * Whether the revocation has taken effect. It has no effect on a GET_LOCK, which only its own connection can
     * release.
     */
    private static Future<Boolean> isReleased(LockStore store, Revoke request) {
        return store.read(request.names())
                .map(now -> !now.locks().get(0).owner().equals(request.ownerToken()));
    }

    private static Future<Boolean> revoke(LockStore store, Revoke request, int tries) {
        return store.read(request.names()).compose(view -> {
            Lock lock = view.locks().get(0);
            if (!lock.owner().equals(request.ownerToken())) {
                return Future.succeededFuture(false);
            }
            if (tries == 0) {
                return Future.failedFuture(new WriteFailure("too many concurrent changes"));
            }
            Copy copy = Copy.of(view.ledgerText());
            LastRun last = copy.ledger().last();
            boolean hasResult = last.info().endedAtMillis() > 0
                    && (last.info().kind() != RunKind.JOB || copy.ledger().settledFence() >= last.fence());
            boolean ours = last.ownerToken().equals(request.ownerToken()) && !hasResult;
            Ledger next = ours ? copy.ledger().revoked(request.by(), view.clockMicros() / 1000) : copy.ledger();
            if (OwnerToken.revoked(request.ownerToken()) && copy.fault().isEmpty()) {
                next = next.withNewest(FREED_BY, view.clockMicros(), request.by());
            }
            boolean free = request.immediately()
                    || OwnerToken.node(request.ownerToken()).isEmpty();
            return store.write(new Write(
                            request.names(),
                            copy.text(),
                            copy.textOf(next),
                            request.ownerToken(),
                            free ? "" : OwnerToken.REVOKED + request.ownerToken(),
                            Duration.ZERO,
                            store.publishesEvents() ? Optional.of(request.event()) : Optional.empty()))
                    .compose(written ->
                            written.applied() ? isReleased(store, request) : revoke(store, request, tries - 1))
                    .recover(cause -> Future.failedFuture(new WriteFailure(cause.getMessage())));
        });
    }

    /** A store returned the expected holder, but did not confirm the write that revokes its lock. */
    private static final class WriteFailure extends Exception {
        WriteFailure(@Nullable String reason) {
            super(reason);
        }
    }
}
