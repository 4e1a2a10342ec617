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
 * Creates one trace for each trigger on this node. The {@code trigger} span contains {@code race} (until the lock
 * decision), {@code run} (while the command runs) and {@code release} (until the lock is free). A run that no trigger
 * on this node started (takeover, handoff, queued) gets its own trace without a race. Does nothing without
 * OpenTelemetry's Java agent or an SDK. Thread-safe.
 */
public final class RunTraces implements EventPublisher, TriggerRouter.Observer {
    private static final List<String> DECISION_FIELDS = List.of("reason", "holder", "remainingMs", "intoRunMs");

    private final InstantSource clock;
    private final BooleanSupplier enabled;
    /** The runs in progress, by job. A run's spans are created when it ends. */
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
     * @param clock the clock that also supplies the events' timestamps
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

    private synchronized void decided(String indexer, Instant triggeredAt, Span trigger, JsonObject decision) {
        Span race = span(inside(trigger), "race", indexer, triggeredAt).startSpan();
        String event = String.valueOf(decision.getValue("event"));
        Run run = runs.get(indexer);
        if (run != null && run.won.run().runId().equals(decision.getValue("runId"))) {
            run.trigger = trigger;
            race.setAttribute("indexer.decision", event).end(run.won.at());
            return;
        }
        // Either no run started, or it ended before this decision arrived. In the second case, it has its own trace.
        Instant now = clock.instant();
        race.end(now);
        trigger.setAttribute("indexer.decision", event);
        DECISION_FIELDS.stream()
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

    /** Ends the run's trace. The event's time is when the command ended; the locks are free only now. */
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

    /** Creates and ends the run's span. Returns its parent span, which is still open. */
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

    /**
     * A context with this span as the parent. It avoids {@code Context.with}, which would make the bytecode verifier
     * load a type of the OpenTelemetry API. This class must load without that API.
     */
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
