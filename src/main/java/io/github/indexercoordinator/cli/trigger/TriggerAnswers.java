package io.github.indexercoordinator.cli.trigger;

import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.text.EventText;
import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.Queued;
import io.github.indexercoordinator.event.CoordinatorEvent.Skipped;
import io.github.indexercoordinator.event.CoordinatorEvent.TriggerRejected;
import io.github.indexercoordinator.event.PublishedEvent;
import io.github.indexercoordinator.event.SkipReason;
import io.github.indexercoordinator.trigger.RejectionSubject;
import io.github.indexercoordinator.trigger.TriggerDecisions;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Collects the nodes' answers to a trigger for one job. One confirmation outweighs any number of refusals. */
final class TriggerAnswers {
    private final String job;
    private final String triggerId;
    /**
     * The nodes that have answered. They are tracked by name, because callers that share a slot also receive the
     * answers to each other's calls.
     */
    private final Set<String> answered = new HashSet<>();

    private final Map<SkipReason, Skipped> skips = new EnumMap<>(SkipReason.class);
    private Optional<String> rejection = Optional.empty();
    private boolean confirmed;
    private boolean accepted;
    private long expected = Long.MAX_VALUE;

    TriggerAnswers(String job, String triggerId) {
        this.job = job;
        this.triggerId = triggerId;
    }

    /** Sets how many clients received the trigger. Some of them may be dead, or not be nodes at all. */
    void expect(long receivers) {
        expected = receivers;
    }

    /** Records the event if it answers this trigger, and returns whether it does. */
    boolean add(PublishedEvent published) {
        CoordinatorEvent event = published.event();
        if (!answers(event)) {
            return false;
        }
        answered.add(published.node());
        confirmed |= TriggerDecisions.confirms(event);
        accepted |= event instanceof LockWon || event instanceof Queued;
        if (event instanceof Skipped skipped) {
            skips.putIfAbsent(skipped.reason(), skipped);
        } else if (event instanceof TriggerRejected rejected) {
            rejection = Optional.of(
                    RejectionSubject.decode(rejected).unknownJob().isPresent()
                            ? "no running node knows this job; reload or restart the nodes"
                            : "rejected by " + published.node() + ": " + rejected.error());
        }
        return true;
    }

    private boolean answers(CoordinatorEvent event) {
        Optional<String> id = Optional.of(triggerId);
        if (event instanceof TriggerRejected rejected) {
            RejectionSubject subject = RejectionSubject.decode(rejected);
            return subject.triggerId().equals(id)
                    && rejected.indexer().map(job::equals).orElse(true)
                    && subject.unknownJob()
                            .map(PrintableText.excerpt(job)::equals)
                            .orElse(true);
        }

        return (event instanceof LockWon won && won.run().triggerId().equals(id))
                || (event instanceof Queued queued && queued.triggerId().equals(id))
                || (event instanceof Skipped skipped && skipped.triggerId().equals(id));
    }

    boolean confirmed() {
        return confirmed;
    }

    boolean complete() {
        return answered.size() >= expected;
    }

    /** Whether a node knew the id already, and no node has started or queued a run for it. */
    boolean isRepeat() {
        return skippedAs(SkipReason.DUPLICATE) && !accepted;
    }

    boolean skippedAs(SkipReason reason) {
        return skips.containsKey(reason);
    }

    /** The result if the trigger was skipped because the job is paused or disabled, or because its lock is held. */
    Optional<Verdict> skip() {
        return mostSignificant(SkipReason::deliberate).flatMap(this::verdict);
    }

    /** Why no node accepted the trigger; empty if none refused it. */
    Optional<Verdict> refusal() {
        return mostSignificant(reason -> !reason.deliberate())
                .filter(skipped -> skipped.reason() != SkipReason.NOT_ELIGIBLE || rejection.isEmpty())
                .flatMap(this::verdict)
                .or(() -> rejection.map(error -> Verdict.refusal(ExitCode.USAGE, error)));
    }

    private Optional<Skipped> mostSignificant(Predicate<SkipReason> among) {
        return skips.values().stream()
                .filter(skipped -> among.test(skipped.reason()))
                .max(Comparator.comparingInt(skipped -> switch (skipped.reason()) {
                    // These outrank DUPLICATE, because a slower node reports the id that a faster node has skipped as a
                    // duplicate.
                    case HELD, GIVEN_UP -> 3;
                    case DUPLICATE, UNAVAILABLE -> 2;
                    case PAUSED, DISABLED, DRAINING -> 1;
                    case NOT_ELIGIBLE -> 0;
                }));
    }

    private Optional<Verdict> verdict(Skipped skipped) {
        return switch (skipped.reason()) {
            case DUPLICATE -> Optional.empty(); // The result of the earlier run counts.
            case HELD, PAUSED, DISABLED ->
                Optional.of(Verdict.result(ExitCode.HELD, "skipped: " + EventText.whySkipped(skipped)));
            case GIVEN_UP ->
                Optional.of(Verdict.refusal(
                        ExitCode.RUN_FAILED, "given up: the run was interrupted and will not be repeated"));
            case UNAVAILABLE ->
                Optional.of(Verdict.refusal(
                        ExitCode.UNAVAILABLE, mayStillRun("a lock store is unavailable or rejects writes")));
            case DRAINING -> notStarted("the nodes that could run it are shutting down");
            case NOT_ELIGIBLE -> notStarted(NodeProfile.NO_ELIGIBLE_NODE);
        };
    }

    /** Returns the message for {@link SkipReason#UNAVAILABLE}. */
    String mayStillRun(String cause) {
        return "not started yet: " + cause + "; the job may still run, so retry with the same id (" + triggerId + ")";
    }

    private static Optional<Verdict> notStarted(String cause) {
        return Optional.of(Verdict.refusal(ExitCode.UNAVAILABLE, "not started: " + cause));
    }
}
