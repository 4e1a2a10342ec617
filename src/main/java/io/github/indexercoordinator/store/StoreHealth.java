package io.github.indexercoordinator.store;

import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.lock.LockStores.Member;
import io.github.indexercoordinator.store.link.LinkAdvice;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.LinkListener;
import io.github.indexercoordinator.store.link.RefusedLogin;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which lock stores are up, as their connections report it. Stores are identified by name, such as {@code redis}
 * or {@code mysql}. Thread-safe.
 */
public final class StoreHealth {
    private final InstantSource wallClock;
    private final Listener listener;
    private final Map<String, Status> stores = new ConcurrentHashMap<>();
    private final Map<String, Promise<Void>> firstAttempts = new ConcurrentHashMap<>();
    private final Set<String> refusing = ConcurrentHashMap.newKeySet();
    private final List<Runnable> changeActions = new CopyOnWriteArrayList<>();

    /**
     * One store's state.
     *
     * @param since when it came up or went down, by the wall clock
     * @param error why it is down; empty if it is up
     * @param advice what an operator should do; present only for a fault or a DNS timeout
     */
    public record Status(boolean isUp, Instant since, Optional<String> error, Optional<String> advice) {}

    /** Receives each change, on the connection's event loop. A first attempt that succeeds is not a change. */
    public interface Listener {
        Listener NONE = new Listener() {};

        /** A store that was down is up again. */
        default void up(String store) {}

        /** A store has gone down, or the first attempt to connect has failed. */
        default void down(String store, String error) {}

        /** MySQL was down for a different reason, and now refuses the login. */
        default void loginRefusedDuringOutage(String error) {}
    }

    public StoreHealth(InstantSource wallClock, Listener listener) {
        this.wallClock = wallClock;
        this.listener = listener;
    }

    /** The listener through which a store's connection reports its state. */
    public LinkListener listenerFor(String store) {
        return new LinkListener() {
            @Override
            public void up() {
                markUp(store);
            }

            @Override
            public void down(LinkFailure cause) {
                markDown(store, cause);
            }
        };
    }

    /** Records that a store is up. Call it directly only for a store that has no connection. */
    public void markUp(String store) {
        refusing.remove(store);
        @Nullable Status before = stores.put(store, new Status(true, now(), Optional.empty(), Optional.empty()));
        first(store).tryComplete();
        if (before != null && !before.isUp()) {
            changeActions.forEach(Runnable::run);
            listener.up(store);
        }
    }

    /** Runs an action, on any thread, each time a store goes down or comes back. */
    public void onChange(Runnable action) {
        changeActions.add(action);
    }

    private void markDown(String store, LinkFailure cause) {
        if (cause.isPermanent()) {
            refusing.add(store);
        } else {
            refusing.remove(store);
        }
        String error = String.valueOf(cause.getMessage());
        Instant since =
                status(store).filter(known -> !known.isUp()).map(Status::since).orElseGet(this::now);
        @Nullable
        Status before = stores.put(
                store,
                new Status(
                        false,
                        since,
                        Optional.of(error),
                        Optional.of(cause)
                                .filter(fault -> fault.kind() == LinkFailure.Kind.FAULT || fault.isLookupTimeout())
                                .map(LinkAdvice.forStore(store)::on)));
        first(store).tryFail(cause);
        // A linkage error is not an outage of the store, and the connection logs it itself.
        if ((before == null || before.isUp()) && !cause.isLinkageError()) {
            changeActions.forEach(Runnable::run);
            listener.down(store, error);
        } else if (before != null
                && RefusedLogin.isReportedIn(error)
                && !RefusedLogin.isReportedIn(before.error().orElse(""))) {
            listener.loginRefusedDuringOutage(error);
        }
    }

    private Promise<Void> first(String store) {
        return firstAttempts.computeIfAbsent(store, name -> Promise.promise());
    }

    /** The result of the first attempt to connect. Fails with a {@link LinkFailure}. */
    public Future<Void> firstAttempt(String store) {
        return first(store).future();
    }

    /** A store's state. Empty until the first attempt to connect has ended. */
    public Optional<Status> status(String store) {
        return Optional.ofNullable(stores.get(store));
    }

    /** Why a store is down. Empty if it is up, or if the first attempt to connect has not ended. */
    public Optional<String> error(String store) {
        return status(store).flatMap(Status::error);
    }

    /**
     * The reasons why no run can start: too few stores are up, or a required store is down. Empty if runs can start.
     */
    public List<String> whyUnavailable(LockStores stores) {
        return whyUnavailable(stores, this::isDown);
    }

    private static List<String> whyUnavailable(LockStores stores, Predicate<String> isDown) {
        List<String> down =
                stores.members().stream().map(Member::name).filter(isDown).toList();
        int responding = stores.members().size() - down.size();
        if (responding < stores.quorum()) {
            String few = responding == 0
                    ? "no lock store responds"
                    : "%d of %d lock stores must respond, but only %d responded"
                            .formatted(stores.quorum(), stores.members().size(), responding);
            return List.of(few + ": " + String.join(", ", down));
        }
        return stores.members().stream()
                .filter(member -> member.required() && isDown.test(member.name()))
                .map(member -> "the required lock store \"" + member.name() + "\" does not respond")
                .toList();
    }

    /**
     * Whether no run can start even if only the stores with a {@linkplain LinkFailure#isPermanent permanent failure}
     * count as down.
     */
    public boolean isRefusedBy(LockStores stores) {
        return !whyUnavailable(stores, refusing::contains).isEmpty();
    }

    /** Whether a store is down. Also true until the first attempt to connect has ended. */
    public boolean isDown(String store) {
        return !status(store).map(Status::isUp).orElse(false);
    }

    private Instant now() {
        return wallClock.instant().truncatedTo(ChronoUnit.MILLIS);
    }
}
