package io.github.indexercoordinator.followup;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.JobPolicy;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.time.Timers;
import io.github.indexercoordinator.trigger.Trigger;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the ledgers of jobs that have follow-ups and sends the triggers that are due. Events only bring a poll forward,
 * and a trigger that was not accepted is sent again. Checks one job at a time to bound the load on the stores. Used from
 * one context.
 */
public final class FollowUpLoop {
    private static final Logger LOG = LoggerFactory.getLogger(FollowUpLoop.class);

    private final String node;
    private final LockOperations ledgers;
    private final Consumer<Trigger> triggers;
    private final Timers timers;
    private final InstantSource wallClock;
    private final Duration pollInterval;
    private final Map<String, WatchedJob> jobs = new LinkedHashMap<>();
    private final Set<String> due = new LinkedHashSet<>();
    private final Map<String, Timers.Timer> nextPolls = new HashMap<>();
    private boolean checking;
    private boolean stopped;

    /** @param polled stays true after a reload, because a run that started before it can still store a retry */
    private record WatchedJob(JobPolicy policy, Optional<CatchUpRule> catchUp, boolean polled) {}

    public FollowUpLoop(
            String node,
            LockOperations ledgers,
            Consumer<Trigger> triggers,
            Timers timers,
            InstantSource wallClock,
            Duration pollInterval) {
        this.node = node;
        this.ledgers = ledgers;
        this.triggers = triggers;
        this.timers = timers;
        this.wallClock = wallClock;
        this.pollInterval = pollInterval;
    }

    /** Replaces the set of jobs. Each old and new job is checked once, for state from an earlier configuration. */
    public void watch(Collection<IndexerSettings> current) {
        Map<String, WatchedJob> previous = new LinkedHashMap<>(jobs);
        jobs.clear();
        for (IndexerSettings settings : current) {
            JobPolicy policy = settings.policy();
            Optional<CatchUpRule> catchUp = CatchUpRule.of(settings);
            WatchedJob before = previous.get(settings.id());
            boolean hasFollowUps = catchUp.isPresent()
                    || !policy.retries().isEmpty()
                    || !policy.after().isEmpty();
            jobs.put(
                    settings.id(),
                    new WatchedJob(policy, catchUp, hasFollowUps || (before != null && before.polled())));
        }
        due.addAll(jobs.keySet());
        due.addAll(previous.keySet());
        checkNext();
    }

    /** Checks the jobs that a finished run may have given a follow-up. */
    public void onReleased(Released run) {
        jobs.forEach((id, job) -> {
            boolean retried = run.retryIn().isPresent() && id.equals(run.indexerId());
            if (retried || (run.succeeded() && job.policy().after().contains(run.indexerId()))) {
                due.add(id);
            }
        });
        checkNext();
    }

    /** Sends no more triggers and leaves the stored state as it is. */
    public void stop() {
        stopped = true;
        nextPolls.values().forEach(Timers.Timer::cancel);
    }

    private void checkNext() {
        if (stopped || checking || due.isEmpty()) {
            return;
        }
        String id = due.iterator().next();
        due.remove(id);
        Optional.ofNullable(nextPolls.remove(id)).ifPresent(Timers.Timer::cancel);
        checking = true;
        ledgers.status(id).compose(this::check).onComplete(checked -> {
            if (stopped) {
                return;
            }
            if (checked.failed()) {
                LOG.debug("could not check the follow-ups of {}; will retry", id, checked.cause());
                pollIn(id, pollInterval);
            } else {
                checked.result().ifPresent(delay -> pollIn(id, delay));
            }
            // A timer keeps the stack flat when a store answers synchronously.
            timers.after(Duration.ZERO, () -> {
                checking = false;
                checkNext();
            });
        });
    }

    private void pollIn(String id, Duration delay) {
        nextPolls.put(id, timers.after(delay, () -> {
            due.add(id);
            checkNext();
        }));
    }

    /** Returns the time until the job's next poll; empty if it needs none. */
    private Future<Optional<Duration>> check(LockStatus status) {
        WatchedJob job = jobs.get(status.name());
        if (job == null) {
            return store(status, CatchUpBaseline.OFF).map(Optional.empty());
        }
        Instant now = wallClock.instant();
        Optional<RetryRule.Planned> retry = RetryRule.next(status, node);
        List<Future<?>> steps = new ArrayList<>();
        steps.add(store(
                status,
                job.catchUp().map(rule -> rule.baseline(status.ledger(), now)).orElse(CatchUpBaseline.OFF)));
        if (job.policy().nodes().matches(node) && status.pausedFor().isEmpty()) {
            retry.filter(planned -> planned.dueIn().isZero())
                    .map(RetryRule.Planned::trigger)
                    .ifPresent(this::send);
            job.catchUp().flatMap(rule -> rule.due(status, now)).ifPresent(this::send);
            steps.add(followUpstreamJobs(status, job.policy().after()));
        }
        Duration delay = retry.map(RetryRule.Planned::dueIn)
                .filter(dueIn -> !dueIn.isZero() && dueIn.compareTo(pollInterval) < 0)
                .orElse(pollInterval);
        return Future.join(steps).map(job.polled() || retry.isPresent() ? Optional.of(delay) : Optional.empty());
    }

    private Future<?> followUpstreamJobs(LockStatus dependent, List<String> upstreamJobs) {
        return Future.join(upstreamJobs.stream()
                .map(ledgers::status)
                .map(read -> read.andThen(upstream -> {
                    if (upstream.succeeded()) {
                        AfterRule.due(dependent, upstream.result()).ifPresent(this::send);
                    }
                }))
                .toList());
    }

    private Future<?> store(LockStatus status, CatchUpBaseline baseline) {
        return baseline.equals(CatchUpBaseline.in(status.ledger()))
                ? Future.succeededFuture()
                : ledgers.set(status.name(), CatchUpBaseline.FIELD, baseline);
    }

    private void send(Trigger trigger) {
        if (!stopped) {
            triggers.accept(trigger);
        }
    }
}
