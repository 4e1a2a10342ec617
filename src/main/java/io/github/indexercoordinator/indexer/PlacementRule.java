package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.config.OnInterrupt;
import io.github.indexercoordinator.config.WhenBusy;
import io.github.indexercoordinator.event.QueueReason;
import io.github.indexercoordinator.lock.Decision;
import io.github.indexercoordinator.lock.Decision.Answer;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockObservation;
import io.github.indexercoordinator.lock.Race;
import io.github.indexercoordinator.lock.TriggerRequest;
import io.github.indexercoordinator.trigger.SchedulePoller;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Decides whether this node may start a run that {@link Decision} would grant. It considers whether the node may run
 * the job ({@link NodeProfile}), {@code maxRuns}, a shutdown in progress, the {@link HeadStart}, the
 * {@link HandoffWait} and the {@link MissingStoreRule}.
 *
 * <p>If this node may not start the run, the decision is repeated as if a group's lock were taken. That stores the
 * trigger in the ledger, where another node or a later poll finds it. Used from the job's context.
 */
final class PlacementRule implements Race.Rule {
    private final Decision.Terms terms;
    private final IndexerSettings job;
    private final boolean eligible;
    private final BooleanSupplier handlerStillRunning;
    private final JobPeers peers;
    private final MissingStoreRule missingStore;
    private final HandoffWait handoff;
    private final BooleanSupplier draining;
    private final BooleanSupplier acquirePermit;
    private Optional<QueueReason> obstacle = Optional.empty();
    private boolean lacksGrantor;
    private Duration delay = Duration.ZERO;

    PlacementRule(
            IndexerSettings job,
            RunResources resources,
            HandoffWait handoff,
            BooleanSupplier draining,
            BooleanSupplier acquirePermit) {
        this.terms = new Decision.Terms(
                resources.node(),
                job.whenBusy() == WhenBusy.QUEUE,
                resources.remember(),
                job.policy().onInterrupt() == OnInterrupt.FAIL);
        this.job = job;
        // A disabled job has no eligible node, so its pending run stays stored.
        eligible = job.policy().enabled() && resources.profile().mayRun(job);
        handlerStillRunning = () -> resources.hasRunningHandler(job.id());
        this.peers = resources.peers();
        boolean hasFallback = resources.stores().haveOptionalFallback();
        missingStore = new MissingStoreRule(
                () -> hasFallback && hasOtherEligible(peers.nodesWithAllStores().get()));
        this.handoff = handoff;
        this.draining = draining;
        this.acquirePermit = acquirePermit;
    }

    @Override
    public Answer decide(Ledger ledger, List<TriggerRequest> triggers, LockObservation locks, String token) {
        Answer answer = Decision.decide(ledger, triggers, locks, terms, token);
        lacksGrantor = locks.lacksGrantor();
        boolean granted = answer.kind() == Decision.Kind.GRANTED;
        if (answer.kind() == Decision.Kind.SETTLED || answer.kind() == Decision.Kind.PAUSED) {
            missingStore.reset();
        }
        delay = granted ? waitForOthers(ledger, triggers, locks.readAt()) : Duration.ZERO;
        obstacle = granted && delay.isZero() ? admit(ledger, locks) : Optional.empty();
        if (obstacle.isEmpty() && delay.isZero()) {
            return answer;
        }

        return Decision.decide(ledger, triggers, locks.blocked(), terms, token);
    }

    private Duration waitForOthers(Ledger ledger, List<TriggerRequest> triggers, Duration now) {
        if (!eligible || draining.getAsBoolean()) {
            return Duration.ZERO;
        }
        if (HandoffWait.isHandoffTo(terms.node(), ledger)) {
            handoff.start(ledger, now);
            return handoff.left(now);
        }
        return mayLeaveToOthers(triggers) ? headStartLeft(ledger, triggers.get(0), now) : Duration.ZERO;
    }

    /**
     * Whether these triggers may be delayed to give other nodes a head start. Only schedule slots may, because every
     * node that may run the job triggers the same slot.
     */
    private boolean mayLeaveToOthers(List<TriggerRequest> triggers) {
        return !triggers.isEmpty()
                && triggers.stream().allMatch(trigger -> trigger.source().equals(SchedulePoller.SOURCE))
                && hasOtherEligible(peers.recentNodes().get());
    }

    private boolean hasOtherEligible(List<NodeProfile> nodes) {
        return nodes.stream().anyMatch(other -> !other.name().equals(terms.node()) && other.mayRun(job));
    }

    private Duration headStartLeft(Ledger ledger, TriggerRequest slot, Duration now) {
        // The difference can be negative, because the arrival time is rounded up.
        Duration waited = Collections.max(List.of(Duration.ZERO, now.minus(slot.receivedAt())));
        boolean failedHere = HeadStart.hasJustFailedOn(terms.node(), ledger);
        return peers.permits().acquireUnlessDelayed(job.id(), runs -> {
            Duration headStart = failedHere
                    ? HeadStart.AFTER_FAILURE
                    : HeadStart.whenBusy(runs, terms.node(), job.id(), slot.id().orElse(""));
            return Collections.max(List.of(Duration.ZERO, headStart.minus(waited)));
        });
    }

    /**
     * How much longer this node waits for other nodes to start the run, as of the last decision; zero if it does not
     * wait.
     */
    Duration delay() {
        return delay;
    }

    /** Acquires a {@code maxRuns} permit for the run, or returns why this node may not start it. */
    private Optional<QueueReason> admit(Ledger ledger, LockObservation locks) {
        if (!eligible || handlerStillRunning.getAsBoolean()) {
            return Optional.of(QueueReason.NODES);
        }
        if (draining.getAsBoolean()) {
            return Optional.of(QueueReason.DRAINING);
        }
        if (locks.lacksGrantor()) {
            return Optional.of(QueueReason.STORE);
        }
        missingStore.recordWait(ledger, locks);
        if (missingStore.holdsBack(ledger, locks)) {
            return Optional.of(QueueReason.STORE);
        }
        return acquirePermit.getAsBoolean() ? Optional.empty() : Optional.of(QueueReason.MAX_RUNS);
    }

    /** Whether the last decision was made without the store that grants the locks. */
    boolean lacksGrantor() {
        return lacksGrantor;
    }

    /** Why the last decision queued a run whose locks were free; empty if it did not. */
    Optional<QueueReason> obstacle() {
        return obstacle;
    }
}
