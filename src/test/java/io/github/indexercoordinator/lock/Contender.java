package io.github.indexercoordinator.lock;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.LockStore.LockEvent;
import io.github.indexercoordinator.lock.LockStores.Member;
import io.github.indexercoordinator.testing.SilenceableStore;
import io.github.indexercoordinator.testing.VirtualTime;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** One node's race and lease for one job, in virtual time and without a command. */
final class Contender implements LockTerms.EventFactory, Lease.Listener {
    static final String JOB = "price";
    /** The owner token of a node that the test does not simulate. */
    static final String OTHER_NODE = "web9:1:0000000000000009";

    static final Duration TTL = Duration.ofSeconds(60);
    /** The TTL, minus 1% for clock drift and 2 ms for rounding. */
    static final Duration LEASE = Duration.ofMillis(59_398);

    static final Duration HEARTBEAT = Duration.ofSeconds(10);
    static final Duration STOP_TIME = Duration.ofSeconds(6);
    static final Duration TIMEOUT = Duration.ofSeconds(1);

    final LedgerMemory memory = new LedgerMemory();
    final LockStores stores;
    final LockTerms terms;
    final Race race;

    final List<Lease.Loss> losses = new ArrayList<>();
    /** The lease deadlines that a guard would have received, in order. */
    final List<Duration> deadlines = new ArrayList<>();

    boolean keepsRevokedLocks;
    boolean revoked;

    private final VirtualTime time;
    private int tokens;

    /** The job's settings. */
    static final class Settings {
        List<String> locks = List.of(JOB);
        List<String> yieldsTo = List.of();
        boolean waitsForExternalLocks = true;
        boolean queuesWhenBusy = true;
        boolean atMostOnce;
        boolean exec;
        /** Whether the node only queues runs for other nodes, as it does while it drains. */
        boolean ineligible;

        Optional<String> requiredStore = Optional.empty();
    }

    Contender(String name, VirtualTime time, LockStores stores) {
        this(name, time, stores, settings -> {});
    }

    Contender(String name, VirtualTime time, LockStores stores, Consumer<Settings> change) {
        Settings settings = new Settings();
        change.accept(settings);
        this.time = time;
        this.stores = stores;
        terms = new LockTerms(
                settings.locks,
                settings.yieldsTo,
                TTL,
                HEARTBEAT,
                STOP_TIME,
                settings.waitsForExternalLocks,
                settings.requiredStore,
                this);
        race = new Race(
                terms,
                stores,
                memory,
                rule(name, settings),
                () -> "%s:1:%08x%08d".formatted(name, name.hashCode(), tokens++),
                time,
                time,
                new Random(1));
    }

    private static Race.Rule rule(String node, Settings settings) {
        if (settings.exec) {
            return (ledger, triggers, locks, token) -> Decision.exec(ledger, locks, RunInfo.exec(node), token);
        }
        Decision.Terms terms =
                new Decision.Terms(node, settings.queuesWhenBusy, Duration.ofHours(12), settings.atMostOnce);
        return (ledger, triggers, locks, token) ->
                Decision.decide(ledger, triggers, settings.ineligible ? locks.blocked() : locks, terms, token);
    }

    static SilenceableStore store(String name, VirtualTime time) {
        return new SilenceableStore(name, () -> time.now().toNanos() / 1000);
    }

    /** Combines the stores with the given quorum. The stores are written in the reverse of the given order. */
    static LockStores anyOf(int quorum, LockStore... stores) {
        return new LockStores(
                Stream.of(stores)
                        .map(store -> new Member(store, false, TIMEOUT))
                        .toList(),
                quorum);
    }

    static LockStores withRequired(LockStore optional, LockStore required) {
        return new LockStores(List.of(new Member(optional, false, TIMEOUT), new Member(required, true, TIMEOUT)));
    }

    static Ledger ledgerIn(SilenceableStore store) {
        return Copy.of(store.ledger(JOB)).ledger();
    }

    /** Makes the store apply writes at once, but delay its replies until the returned promise is completed. */
    static Promise<Void> delayReplies(SilenceableStore store) {
        Promise<Void> replies = Promise.promise();
        store.writeReplies = replies.future();
        return replies;
    }

    @CanIgnoreReturnValue
    static Grant grantOf(Future<RaceOutcome> outcome) {
        return assertInstanceOf(RaceOutcome.Granted.class, outcome.result()).grant();
    }

    static Decision.Answer refusalOf(Future<RaceOutcome> outcome) {
        return assertInstanceOf(RaceOutcome.Refused.class, outcome.result()).answer();
    }

    /** Starts a race for a trigger that arrives now. */
    Future<RaceOutcome> trigger() {
        return trigger(new TriggerRequest(Optional.empty(), "test", time.now()));
    }

    Future<RaceOutcome> trigger(TriggerRequest... triggers) {
        return race.run(() -> List.of(triggers), () -> false);
    }

    /** Starts a race without a trigger. */
    Future<RaceOutcome> poll() {
        return race.run(List::of, () -> false);
    }

    /** Triggers the job, advances the clock by a second, and asserts that the run was granted. */
    @CanIgnoreReturnValue
    Grant granted() {
        Future<RaceOutcome> outcome = trigger();
        time.advance(Duration.ofSeconds(1));
        return grantOf(outcome);
    }

    /** Starts the heartbeats. */
    @CanIgnoreReturnValue
    Lease lease(Grant grant) {
        Lease lease = new Lease(terms, grant, stores, memory, time, time, new Random(1), this);
        lease.start();
        return lease;
    }

    /** Releases the locks after a successful run. */
    @CanIgnoreReturnValue
    Future<Boolean> complete(Lease lease, Grant grant) {
        LastRun ended = grant.run().ended(RunOutcome.SUCCEEDED, "", time.now().toMillis());
        return lease.release(ledger -> ledger.ended(ended, true), neverStarted(ended));
    }

    /** Runs the job once, for a second. */
    @CanIgnoreReturnValue
    Grant runOnce() {
        Grant grant = granted();
        complete(lease(grant), grant);
        return grant;
    }

    @Override
    public LockEvent lockWon(LastRun run, List<String> names) {
        return new LockEvent(run.ownerToken(), JOB, "lock-won", String.join(",", names), false);
    }

    @Override
    public LockEvent neverStarted(LastRun run) {
        return new LockEvent(run.ownerToken(), JOB, "released", "{}", true);
    }

    @Override
    public void renewed(Duration until) {
        deadlines.add(until);
    }

    @Override
    public void lost(Lease.Loss reason) {
        losses.add(reason);
    }

    @Override
    public boolean keepsRevokedLocks() {
        return keepsRevokedLocks || Lease.Listener.super.keepsRevokedLocks();
    }

    @Override
    public void revoked() {
        revoked = true;
    }
}
