package io.github.indexercoordinator.bench;

import static io.github.indexercoordinator.testing.LockInputs.repeatableTerms;
import static io.github.indexercoordinator.testing.LockInputs.singleLock;

import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.indexer.RunEvents;
import io.github.indexercoordinator.lock.Decision;
import io.github.indexercoordinator.lock.Grant;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Lease;
import io.github.indexercoordinator.lock.LedgerMemory;
import io.github.indexercoordinator.lock.LockStore.LockEvent;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.lock.LockTerms;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.lock.Race;
import io.github.indexercoordinator.lock.RaceOutcome;
import io.github.indexercoordinator.lock.TriggerRequest;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.VertxTimers;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The lock store operations of one run: acquiring the lock and recording the run, then releasing the lock and recording
 * the outcome. Both steps publish an event if the store supports that.
 */
final class RunCycle implements Cycle {
    private static final LockEvent NOTHING = new LockEvent("", "", "", "", false);
    private static final Duration TTL = Duration.ofSeconds(30);

    private final BootClock clock = new NanoClock();
    private final SecureRandom random = new SecureRandom();
    private final VertxTimers timers;
    private final LockStores stores;
    private final boolean publishesEvents;
    private final Map<String, Slot> slots = new ConcurrentHashMap<>();

    RunCycle(Vertx vertx, LockStores stores) {
        this.stores = stores;
        publishesEvents =
                stores.members().stream().anyMatch(member -> member.store().publishesEvents());
        timers = new VertxTimers(vertx);
    }

    /** The lock state of one job. */
    private final class Slot implements Lease.Listener {
        private final LedgerMemory memory = new LedgerMemory();
        private final RunEvents events;
        private final LockTerms contest;
        private final Race race;

        Slot(String name) {
            events = new RunEvents(List.of(name), TTL, new EventJson("web1"), InstantSource.system());
            contest = singleLock(name, TTL, events);
            Decision.Terms terms = repeatableTerms("web1", true, Duration.ofHours(12));
            race = new Race(
                    contest,
                    stores,
                    memory,
                    (ledger, requests, observation, token) ->
                            Decision.decide(ledger, requests, observation, terms, token),
                    () -> OwnerToken.create("web1", 1, random),
                    timers,
                    clock,
                    random);
        }

        Future<Grant> begin() {
            TriggerRequest request =
                    new TriggerRequest(Optional.empty(), "bench", clock.now().plus(BootClock.STEP));
            return race.run(() -> List.of(request), () -> false)
                    .compose(outcome -> outcome instanceof RaceOutcome.Granted granted
                            ? Future.succeededFuture(granted.grant())
                            : Future.failedFuture("not granted: " + outcome));
        }

        Future<?> release(Grant grant) {
            LastRun run = grant.run();
            LastRun over = run.ended(RunOutcome.SUCCEEDED, "", System.currentTimeMillis());
            return new Lease(contest, grant, stores, memory, timers, clock, random, this)
                    .release(ledger -> ledger.ended(over, true), publishesEvents ? releasedEvent(grant) : NOTHING);
        }

        private LockEvent releasedEvent(Grant grant) {
            LastRun run = grant.run();
            return events.announcement(
                    run,
                    events.released(
                            run,
                            stores.names(grant.leaseEnds().keySet()),
                            RunOutcome.SUCCEEDED,
                            Optional.empty(),
                            Duration.ZERO,
                            Duration.ZERO,
                            Optional.empty(),
                            /* killedChildren= */ false));
        }

        @Override
        public void renewed(Duration until) {}

        @Override
        public void lost(Lease.Loss how) {}
    }

    private Slot slot(String name) {
        return slots.computeIfAbsent(name, Slot::new);
    }

    @Override
    public Future<?> once(String name) {
        return slot(name).begin().compose(grant -> slot(name).release(grant).mapEmpty());
    }

    /** Returns the nanoseconds until the lock is granted and a command could start. Then releases the lock. */
    long nanosToBegin(String name) throws Exception {
        long start = System.nanoTime();
        Grant grant = slot(name).begin().await(10, TimeUnit.SECONDS);
        long took = System.nanoTime() - start;
        slot(name).release(grant).mapEmpty().await(10, TimeUnit.SECONDS);
        return took;
    }
}
