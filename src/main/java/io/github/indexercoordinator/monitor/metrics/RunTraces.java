package io.github.indexercoordinator.monitor.metrics;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.LockLost;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.EventPublisher;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.trigger.Trigger;
import io.github.indexercoordinator.trigger.TriggerRouter;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Context;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes one trace of each trigger on this node: {@code trigger}, and in it {@code race} until the decision, {@code run} while the command
 * works, {@code release} until the lock is free. A run that no trigger of this node led to (takeover, handoff, queued) has a trace of its
 * own without a race. Does nothing without OpenTelemetry's Java agent or an SDK. From any thread.
 */
public final class RunTraces implements EventPublisher, TriggerRouter.Observer {
    private static final List<String> TOLD = List.of("reason", "holder", "remainingMs", "intoRunMs");

    private final InstantSource clock;
    private final BooleanSupplier enabled;
    /** By indexer. Their spans are made when they are over. */
    private final Map<String, Run> runs = new HashMap<>();

    private static final class Run {
        private final LockWon won;
        private final List<LockLost> losses = new ArrayList<>();
        private @Nullable Span trigger;

        Run(LockWon won) {
            this.won = won;
        }
    }

    /**
     * @param clock the times that events carry too
     * @param enabled whether {@link GlobalOpenTelemetry} may be used yet
     */
    public RunTraces(InstantSource clock, BooleanSupplier enabled) {
        this.clock = clock;
        this.enabled = enabled;
    }

    @Override
    public Consumer<JsonObject> onTrigger(Trigger trigger) {
        if (!enabled.getAsBoolean()) {
            return decision -> {};
        }
        Instant at = clock.instant();
        Span root = span(Context.root(), "trigger", trigger.job(), at)
                .setSpanKind(SpanKind.CONSUMER)
                .setAttribute("indexer.trigger.source", trigger.source())
                .startSpan();
        trigger.id().ifPresent(id -> root.setAttribute("indexer.trigger.id", id));
        return decision -> decided(trigger.job(), at, root, decision);
    }

    private synchronized void decided(String indexer, Instant came, Span trigger, JsonObject decision) {
        Span race = span(inside(trigger), "race", indexer, came).startSpan();
        String event = String.valueOf(decision.getValue("event"));
        Run run = runs.get(indexer);
        if (run != null && run.won.run().runId().equals(decision.getValue("runId"))) {
            run.trigger = trigger;
            race.setAttribute("indexer.decision", event).end(run.won.at());
            return;
        }
        // Here no run begins, or it is over already, because its trigger was told late: then it has a trace of its own.
        Instant now = clock.instant();
        race.end(now);
        trigger.setAttribute("indexer.decision", event);
        TOLD.stream()
                .filter(field -> decision.getValue(field) != null)
                .forEach(field -> trigger.setAttribute("indexer." + field, String.valueOf(decision.getValue(field))));
        trigger.end(now);
    }

    @Override
    public synchronized void publish(CoordinatorEvent event, boolean publishedByStore) {
        if (event instanceof LockWon won && enabled.getAsBoolean()) {
            Optional.ofNullable(runs.put(won.indexerId(), new Run(won)))
                    .ifPresent(unreleased -> ended(unreleased, RunOutcome.of("left to run out"), won.at())
                            .end(won.at()));
        } else if (event instanceof LockLost lost) {
            Optional.ofNullable(runs.get(lost.indexerId())).ifPresent(run -> run.losses.add(lost));
        } else if (event instanceof Released released) {
            Optional.ofNullable(runs.remove(released.indexerId())).ifPresent(run -> released(run, released));
        }
    }

    /** The event's time is that of the command's end; now the locks are free, too. */
    private void released(Run run, Released released) {
        Instant now = clock.instant();
        Instant free = now.isBefore(released.at()) ? released.at() : now;
        Span root = ended(run, released.outcome(), released.at());
        released.exitCode().ifPresent(code -> root.setAttribute("indexer.run.exit_code", code));
        span(inside(root), "release", released.indexerId(), released.at())
                .startSpan()
                .end(free);
        root.end(free);
    }

    /** Makes the span of a run; returns the one around it, which goes on. */
    private Span ended(Run run, RunOutcome outcome, Instant at) {
        LockWon won = run.won;
        Span root = run.trigger != null
                ? run.trigger
                : span(Context.root(), won.reason(), won.indexerId(), won.at()).startSpan();
        won.previous().ifPresent(previous -> root.setAttribute("indexer.run.previous", previous.runId()));
        Span span = span(inside(root), "run", won.indexerId(), won.at())
                .setAttribute("indexer.run.id", won.run().runId())
                .setAttribute("indexer.run.reason", won.reason())
                .setAttribute("indexer.run.fence", won.run().fencingToken())
                .setAttribute(
                        AttributeKey.stringArrayKey("indexer.run.stores"),
                        won.run().stores())
                .setAttribute("indexer.run.outcome", outcome.label())
                .startSpan();
        run.losses.forEach(lost -> span.addEvent(
                "lock-lost", Attributes.of(AttributeKey.stringKey("indexer.cause"), lost.cause()), lost.at()));
        if (!outcome.succeeded() && !outcome.deferred()) {
            span.setStatus(StatusCode.ERROR, outcome.label());
        }
        span.end(at);
        return root;
    }

    /** This class must load without the API. With {@code Context.with}, the verifier would load one of its types. */
    private static Context inside(Span parent) {
        return parent.storeInContext(Context.root());
    }

    private SpanBuilder span(Context parent, String name, String indexer, Instant at) {
        return GlobalOpenTelemetry.getTracer("io.github.indexercoordinator")
                .spanBuilder(name)
                .setParent(parent)
                .setAttribute("indexer.id", indexer)
                .setStartTimestamp(at);
    }
}
