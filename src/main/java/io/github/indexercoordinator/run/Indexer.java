package io.github.indexercoordinator.run;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.NodeSelector;
import io.github.indexercoordinator.config.WhenBusy;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.Queued;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.event.PublishedEvent;
import io.github.indexercoordinator.event.QueueReason;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.SkipReason;
import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.lock.Ask;
import io.github.indexercoordinator.lock.AtMostOnce;
import io.github.indexercoordinator.lock.Decision.Answer;
import io.github.indexercoordinator.lock.Decision.Kind;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.Memory;
import io.github.indexercoordinator.lock.Race;
import io.github.indexercoordinator.lock.Race.Contest;
import io.github.indexercoordinator.lock.Race.Outcome;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.Timers;
import io.github.indexercoordinator.trigger.Trigger;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One indexer on this node: asks for runs, and runs them. Both go on beside each other, and whoever asks does not care whose run is
 * under way. There is one race at a time; triggers that come meanwhile go into the next. One timer says when to look for a run that is
 * owed; what other nodes tell only moves it, so a message that is lost, forged or late costs a look and nothing else.
 *
 * <p>Needs no running Vert.x: timers and context come in through the constructor. Used from one context.
 */
public final class Indexer {
    private static final Logger LOG = LoggerFactory.getLogger(Indexer.class);

    /** Every node hears a published message, but not in the same moment. */
    private static final Duration BROADCAST = Duration.ofMillis(60);
    /** Triggers that have waited so long for enough stores are told so. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);
    /** Without the events of others, a lock that is freed before its time is found by looking. */
    private static final Duration DEAF_LOOK = Duration.ofSeconds(3);

    private static final Duration LONGEST_TURN = Duration.ofMillis(500);
    /** For how many ttls events may put off a look. */
    private static final int MOST_TTLS = 3;

    private static final int TURN_SCATTER_MS = 10;
    private static final int LOCK_SCATTER_MS = 200;
    private static final int LOOK_SCATTER_MS = 300;

    private final RunResources resources;
    private final Timers timers;
    private final Executor context;
    private final Memory memory = new Memory();
    private final List<Waiting> waiting = new ArrayList<>();
    private final Promise<Void> drained = Promise.promise();
    private final Promise<Void> stopped = Promise.promise();

    private IndexerSettings settings;
    private RunEvents events;
    private Contest contest;
    private PlacementRule rule;
    private Race race;
    /** Reloaded settings that take effect with the next race. */
    private @Nullable IndexerSettings reloaded;
    /** Set while the job is no longer in the configuration. */
    private @Nullable Promise<Void> retirement;

    private @Nullable Run run;
    private boolean asking;
    private boolean hasRaced;
    /** Whether a trigger has come, or a look was due, during the race under way. */
    private boolean again;

    private NodePhase phase = NodePhase.RUNNING;
    /** Until when others go first; nothing in the past. */
    private Duration turn = Duration.ZERO;

    private Duration lookAt = Duration.ZERO;
    /** When the stores were last asked, or needed not be, because the run under way is our own. */
    private Duration asked = Duration.ZERO;
    /** Whether the last race may have left locks: not enough stores have answered it. */
    private boolean loose;

    private Timers.@Nullable Timer look;

    /**
     * A trigger.
     *
     * @param since when it came, by the boot clock
     * @param reply gets the decision
     */
    private record Waiting(Trigger trigger, Ask ask, Duration since, Consumer<JsonObject> reply) {}

    /** @param context runs what comes from other threads where everything of this indexer runs */
    public Indexer(IndexerSettings settings, RunResources resources, Timers timers, Executor context) {
        this.resources = resources;
        this.timers = timers;
        this.context = context;
        configure(settings);
    }

    /** A run in progress keeps the settings, contest and events that it started with. */
    private void configure(IndexerSettings settings) {
        this.settings = settings;
        events = new RunEvents(settings.lockNames(), settings.ttl(), resources.json(), resources.wallClock());
        contest = new Contest(
                settings.lockNames(),
                settings.ttl(),
                settings.heartbeat(),
                GuardTerm.stoppingTime(settings.killGrace()),
                queues(),
                events);
        rule = new PlacementRule(
                settings,
                resources,
                this::draining,
                () -> slots().acquire(settings.id(), () -> context.execute(this::slotAssigned)));
        race = new Race(
                contest,
                resources.stores(),
                memory,
                rule,
                resources.tokens(),
                timers,
                resources.clock(),
                resources.random());
    }

    /** Uses these settings for later runs and cancels a retirement. Waiting triggers and the memory are kept. */
    public void reconfigure(IndexerSettings next) {
        reloaded = next;
        retirement = null;
        lookBy(race.recovery(), LOOK_SCATTER_MS);
    }

    /** Stops polling for pending runs. Completes when all accepted triggers are decided and no run is in progress. */
    public Future<Void> retire() {
        Promise<Void> retired = Promise.promise();
        retirement = retired;
        retireIfIdle();
        return retired.future();
    }

    private void retireIfIdle() {
        if (retirement != null && !asking && run == null && waiting.isEmpty()) {
            slots().leave(settings.id());
            retirement.tryComplete();
        }
    }

    private boolean queues() {
        return settings.whenBusy() == WhenBusy.QUEUE;
    }

    /** Begins to look for runs that are owed, once a living holder has taken back what a store may have lost. */
    public void start() {
        asked = resources.clock().now();
        lookIn(race.recovery(), LOOK_SCATTER_MS);
    }

    /**
     * Somebody asks for a run.
     *
     * @param reply gets the decision, the JSON of the event that tells it
     */
    public void trigger(Trigger trigger, Consumer<JsonObject> reply) {
        NodeSelector nodes = eligibleNodes();
        if (nodes.matches(resources.node())) {
            accept(trigger, reply);
        } else if (trigger.broadcast()) {
            skip(trigger, SkipReason.NOT_ELIGIBLE, Optional.empty(), reply);
        } else {
            // No other node received it, so it is stored for them unless they are known to be down.
            resources
                    .peers()
                    .mayBeUp(nodes)
                    .onSuccess(up -> context.execute(() -> {
                        if (up) {
                            accept(trigger, reply);
                        } else {
                            skip(trigger, SkipReason.NOT_ELIGIBLE, Optional.empty(), reply);
                        }
                    }));
        }
    }

    private NodeSelector eligibleNodes() {
        return (reloaded == null ? settings : reloaded).policy().nodes();
    }

    /** Whether this node runs the job for nodes that may not. */
    private boolean pinnedHere() {
        return eligibleNodes().isRestricted() && eligibleNodes().matches(resources.node());
    }

    private RunSlots slots() {
        return resources.peers().slots();
    }

    private void slotAssigned() {
        race();
        if (!asking && run == null) {
            slots().release(settings.id());
        }
    }

    private void accept(Trigger trigger, Consumer<JsonObject> reply) {
        if (phase == NodePhase.STOPPING) {
            skip(trigger, SkipReason.DRAINING, Optional.empty(), reply);
        } else {
            Duration now = resources.clock().now();
            Duration heard = now.plus(BootClock.STEP).minus(grace(trigger));
            waiting.add(new Waiting(
                    trigger, new Ask(trigger.id(), trigger.source(), heard, trigger.followUp()), now, reply));
            ask();
        }
    }

    /** A trigger without an id counts as heard earlier, so that the same wish from several nodes or crons makes one run. */
    private Duration grace(Trigger trigger) {
        if (trigger.id().isPresent()) {
            return Duration.ZERO;
        }
        if (!queues()) {
            return settings.minInterval();
        }
        return trigger.broadcast() ? BROADCAST : Duration.ZERO;
    }

    /**
     * An event of any node about this indexer or another of its groups. It may be anybody's, so it only moves the next look.
     *
     * @param event as it is published
     */
    public void heard(JsonObject event) {
        EventReader.read(event).map(PublishedEvent::event).ifPresent(this::onEvent);
    }

    private void onEvent(CoordinatorEvent event) {
        boolean own = event.indexer().filter(settings.id()::equals).isPresent();
        if (event instanceof LockWon) {
            begun(own);
        } else if (event instanceof Queued queued && own && (pinnedHere() || leftToOtherNodes(queued))) {
            lookBy(Duration.ZERO, LOCK_SCATTER_MS);
        } else if (event instanceof Released released) {
            // An exec or socket lock completes nothing, so a run that was pending before it is still pending.
            boolean ownJob = own && released.run().kind() == RunKind.JOB;
            ended(
                    ownJob,
                    !released.awaitsRepeat(),
                    released.run().fence(),
                    released.held().toMillis());
        }
    }

    private static boolean leftToOtherNodes(Queued queued) {
        return queued.reason() == QueueReason.MAX_RUNS || queued.reason() == QueueReason.DRAINING;
    }

    private void begun(boolean own) {
        if (!waiting.isEmpty()) {
            race(); // it was not their turn: now they can be told what they wait for
        } else if (own || owing()) {
            lookIn(settings.ttl(), LOOK_SCATTER_MS);
        }
    }

    /** If something is owed here, it is begun by whoever has completed a run longest ago. */
    private void ended(boolean own, boolean completed, long fence, long heldMs) {
        boolean owed = own ? !completed || memory.ledger().wanted() > fence || !waiting.isEmpty() : owing();
        if (owed) {
            double theirs = Math.max(1, heldMs * 1000.0);
            double ours = Math.max(1, fence + theirs - memory.ledger().settled());
            long share = (long) (LONGEST_TURN.toMillis() * Math.min(1, theirs / ours));
            Duration wait = Duration.ofMillis(share + resources.random().nextInt(TURN_SCATTER_MS));
            turn = resources.clock().now().plus(wait);
            lookIn(wait, 0);
        }
    }

    private boolean owing() {
        return memory.ledger().owed() || !waiting.isEmpty();
    }

    /** What others have told may have been missed, because a server was away, which may have forgotten something too. */
    public void missedEvents() {
        if (run != null) {
            run.renewNow();
        }
        // Holders first restore their locks and record the runs that ended. A new node's first connection is no outage.
        Duration idleDelay = hasRaced ? settings.ttl() : race.recovery();
        lookIn(waiting.isEmpty() ? idleDelay : LONGEST_TURN, LOOK_SCATTER_MS);
    }

    private void lookIn(Duration delay, int scatterMs) {
        if (look != null) {
            look.cancel();
            look = null;
        }
        if (phase != NodePhase.STOPPING) {
            Duration now = resources.clock().now();
            int scatter = scatterMs == 0 ? 0 : resources.random().nextInt(scatterMs);
            // Anybody may have sent the events that put a look off: after a while it is made all the same.
            Duration latest = asked.plus(settings.ttl().multipliedBy(MOST_TTLS));
            // Without events, only polling finds the triggers that other nodes have stored for this one.
            Duration wait = !resources.hears() && pinnedHere() ? shorter(delay, DEAF_LOOK) : delay;
            lookAt = shorter(now.plus(wait).plusMillis(scatter), latest);
            look = timers.after(lookAt.minus(now), () -> {
                look = null;
                race();
            });
        }
    }

    private void lookBy(Duration delay, int scatterMs) {
        if (look == null || resources.clock().now().plus(delay).compareTo(lookAt) < 0) {
            lookIn(delay, scatterMs);
        }
    }

    private void ask() {
        Duration left = turn.minus(resources.clock().now());
        if (!asking && run == null && !draining() && !left.isNegative() && !left.isZero()) {
            lookIn(left, 0);
        } else {
            race();
        }
    }

    private void race() {
        if (asking) {
            again = true;
            return;
        }
        asked = resources.clock().now();
        boolean polls = run == null && retirement == null && !draining();
        if (phase == NodePhase.STOPPING || (!polls && waiting.isEmpty())) {
            return; // the end of our own run looks by itself
        }
        asking = true;
        hasRaced = true;
        applyReload()
                .compose(applied -> race.run(this::asks, () -> run != null))
                .onSuccess(this::raced);
    }

    /** Only the old race knows the token of the locks that it may have left, so it frees them first. */
    private Future<Void> applyReload() {
        IndexerSettings next = reloaded;
        if (next == null) {
            return Future.succeededFuture();
        }
        reloaded = null;
        Future<Void> freed = loose ? race.close() : Future.succeededFuture();
        return freed.andThen(done -> configure(next));
    }

    private List<Ask> asks() {
        again = false;
        return waiting.stream().map(Waiting::ask).toList();
    }

    private void raced(Outcome outcome) {
        asking = false;
        loose = outcome instanceof Outcome.Unanswered;
        boolean awaitsSlot =
                outcome instanceof Outcome.Refused && rule.obstacle().equals(Optional.of(QueueReason.MAX_RUNS));
        if (run == null && !awaitsSlot && !(outcome instanceof Outcome.Granted)) {
            slots().release(settings.id());
        }
        if (outcome instanceof Outcome.Granted granted) {
            begin(granted);
        } else if (outcome instanceof Outcome.Refused refused) {
            refused(refused);
        } else if (outcome instanceof Outcome.Unanswered unanswered) {
            unanswered.queued().ifPresent(this::queuedForRecovery);
            unanswered(unanswered.again());
        }
        if (phase == NodePhase.STOPPING) {
            stopIfIdle();
        } else if (again) {
            again = false;
            ask();
        }
        retireIfIdle();
    }

    private void begin(Outcome.Granted granted) {
        LastRun won = granted.grant().run();
        CoordinatorEvent event = events.begun(
                won, resources.stores().names(granted.grant().ends().keySet()));
        resources.publisher().publish(event, granted.grant().announced());
        Run begun = new Run(
                new RunStart(settings.id(), won, granted.grant().before()),
                granted.grant(),
                contest,
                memory,
                settings,
                resources,
                events,
                timers,
                context);
        run = begun;
        answer(granted.answer(), event, begun);
        if (draining()) {
            begun.interrupt();
        }
        begun.begin().onSuccess(released -> over());
    }

    /** The newest trigger has given the run its name; for the others it is the run that covers them. */
    private void answer(Answer answer, CoordinatorEvent won, Run begun) {
        int named = answer.asks().lastIndexOf(Kind.GRANTED);
        List<Waiting> answered = taken(answer.asks().size());
        for (int i = 0; i < answered.size(); i++) {
            Waiting asked = answered.get(i);
            if (i == named) {
                asked.reply().accept(resources.json().write(won));
            } else if (answer.asks().get(i) == Kind.GRANTED) {
                skip(asked.trigger(), SkipReason.HELD, Optional.of(begun.holder()), asked.reply());
            } else {
                skip(asked.trigger(), SkipReason.DUPLICATE, Optional.empty(), asked.reply());
            }
        }
    }

    /** The triggers that went into a race are the oldest. */
    private List<Waiting> taken(int count) {
        List<Waiting> oldest = waiting.subList(0, count);
        List<Waiting> taken = List.copyOf(oldest);
        oldest.clear();
        return taken;
    }

    private void refused(Outcome.Refused refused) {
        Answer answer = refused.answer();
        List<Waiting> answered = taken(answer.asks().size());
        for (int i = 0; i < answered.size(); i++) {
            Waiting asked = answered.get(i);
            if (answer.asks().get(i) == Kind.WAITS) {
                queue(asked, answer.ledger().wanted(), refused.holder());
            } else {
                skip(asked.trigger(), reason(answer.asks().get(i)), refused.holder(), asked.reply());
            }
        }
        if (answer.kind() == Kind.GIVEN_UP) {
            givenUp(answer.ledger(), answered.isEmpty());
            again |= owing();
        }
        if (rule.obstacle().isPresent()) {
            lookBy(settings.ttl(), LOOK_SCATTER_MS);
            return;
        }
        switch (answer.kind()) {
            case COVERED -> lookBy(refused.left(), LOCK_SCATTER_MS);
            case WAITS ->
                lookBy(resources.hears() ? refused.left() : shorter(refused.left(), DEAF_LOOK), LOCK_SCATTER_MS);
            case PAUSED -> lookBy(shorter(refused.left(), settings.ttl().dividedBy(2)), LOCK_SCATTER_MS);
            default -> lookBy(settings.ttl(), LOOK_SCATTER_MS);
        }
    }

    private static SkipReason reason(Kind kind) {
        return switch (kind) {
            case SETTLED -> SkipReason.DUPLICATE;
            case PAUSED -> SkipReason.PAUSED;
            case GIVEN_UP -> SkipReason.GIVEN_UP;
            case COVERED, WAITS, GRANTED -> SkipReason.HELD;
        };
    }

    private void givenUp(Ledger ledger, boolean untold) {
        LastRun last = ledger.last();
        String cause = AtMostOnce.lastFailureWasAbandoned(ledger)
                ? "it was interrupted and has onInterrupt: fail; check what it completed"
                : "three times in a row its node died or could not confirm that it had exited; find the cause";
        LOG.atError()
                .addKeyValue("indexer", settings.id())
                .addKeyValue("attempts", last.info().attempt())
                .log("the run will not be repeated: {}, then trigger the job again", cause);
        if (untold) {
            Optional<String> id = Optional.of(last.info().trigger()).filter(text -> !text.isEmpty());
            Trigger trigger = new Trigger(settings.id(), id, last.info().source());
            skip(trigger, SkipReason.GIVEN_UP, Optional.empty(), decision -> {});
        }
    }

    private void queuedForRecovery(Answer answer) {
        List<Waiting> answered = taken(answer.asks().size());
        for (int i = 0; i < answered.size(); i++) {
            Trigger trigger = answered.get(i).trigger();
            Kind kind = answer.asks().get(i);
            Consumer<JsonObject> reply = answered.get(i).reply();
            if (kind == Kind.WAITS) {
                tell(
                        events.queued(
                                trigger, QueueReason.RECOVERY, answer.ledger().wanted(), Optional.empty()),
                        reply);
            } else {
                skip(trigger, reason(kind), Optional.empty(), reply);
            }
        }
    }

    private void unanswered(Duration again) {
        Duration patient = resources.clock().now().minus(PATIENCE);
        int late = (int) waiting.stream()
                .takeWhile(asked -> asked.since().compareTo(patient) < 0)
                .count();
        taken(late).forEach(asked -> skip(asked.trigger(), SkipReason.UNAVAILABLE, Optional.empty(), asked.reply()));
        lookBy(again, LOOK_SCATTER_MS);
    }

    private void skip(Trigger trigger, SkipReason reason, Optional<Holder> holder, Consumer<JsonObject> reply) {
        CoordinatorEvent skipped = events.skipped(trigger, reason, holder);
        if (trigger.followUp().isPresent()) {
            // Nothing was dropped: either another node's copy was accepted, or the follow-up is sent again.
            reply.accept(resources.json().write(skipped));
        } else {
            tell(skipped, reply);
        }
    }

    private void queue(Waiting asked, long since, Optional<Holder> holder) {
        boolean own = holder.filter(held -> !held.name().equals(settings.id())).isEmpty();
        QueueReason lock = own ? QueueReason.HELD : QueueReason.GROUP;
        // A draining node will not start the run when the lock is free, so it wakes the other nodes now.
        QueueReason reason = rule.obstacle().orElse(draining() ? QueueReason.DRAINING : lock);
        tell(events.queued(asked.trigger(), reason, since, holder), asked.reply());
    }

    private void tell(CoordinatorEvent event, Consumer<JsonObject> reply) {
        resources.publisher().publish(event, false);
        reply.accept(resources.json().write(event));
    }

    private void over() {
        run = null;
        slots().release(settings.id());
        retireIfIdle();
        if (draining()) {
            drained.tryComplete();
            stopIfIdle();
        } else if (!owing()) {
            lookBy(settings.ttl(), LOOK_SCATTER_MS);
        } else if (settings.groups().isEmpty()) {
            race();
        } else {
            lookIn(LONGEST_TURN, TURN_SCATTER_MS);
        }
    }

    private boolean draining() {
        return phase != NodePhase.RUNNING;
    }

    /** Starts no more runs, and stores triggers for the other nodes. Completes when no run is in progress. */
    public Future<Void> drain() {
        if (phase == NodePhase.RUNNING) {
            phase = NodePhase.DRAINING;
        }
        return run == null ? Future.succeededFuture() : drained.future();
    }

    /** Starts no more runs, and refuses triggers. Completes when no run is in progress and all locks are released. */
    public Future<Void> stop() {
        phase = NodePhase.STOPPING;
        if (look != null) {
            look.cancel();
        }
        stopIfIdle();
        return stopped.future();
    }

    private void stopIfIdle() {
        if (phase == NodePhase.STOPPING && !asking) {
            taken(waiting.size())
                    .forEach(asked -> skip(asked.trigger(), SkipReason.DRAINING, Optional.empty(), asked.reply()));
            if (run == null) {
                slots().leave(settings.id());
                Future<Void> free = loose ? race.giveUp() : Future.succeededFuture();
                free.onSuccess(stopped::tryComplete);
            }
        }
    }

    /** Ends the run under way before its time. */
    public void interrupt() {
        if (run != null) {
            run.interrupt();
        }
    }

    /** How it stands here, for people. */
    public JsonObject status() {
        JsonObject status = new JsonObject()
                .put("indexer", settings.id())
                .put("state", state())
                .put("waiting", waiting.size())
                .put("draining", draining());
        return run == null ? status : status.mergeIn(run.status());
    }

    private String state() {
        if (run != null) {
            return run.stopping() ? "stopping" : "running";
        }
        return asking ? "racing" : "idle";
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }
}
