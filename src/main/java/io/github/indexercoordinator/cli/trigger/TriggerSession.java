package io.github.indexercoordinator.cli.trigger;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.cli.client.CommandFailure;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.client.NodeTarget;
import io.github.indexercoordinator.cli.client.TriggerRequest;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.config.RedisSettings.Topology;
import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.lock.Deployment;
import io.github.indexercoordinator.monitor.history.FleetHistory;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.store.StoreConnections;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.Timers;
import io.github.indexercoordinator.time.VertxTimers;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One call of {@code trigger}, from connecting to the exit code. Used on the command's event loop. */
public final class TriggerSession {

    private final Configuration configuration;
    private final TriggerRequest request;
    private final NodeTarget node;
    private final TriggerReport report;
    private final TriggerTransport transport;
    private final Timers timers;
    private final BootClock clock;
    private final Duration startedAt;

    /** For each job that cannot start before this process has exited, the lock that its caller holds. */
    private final Map<String, String> heldByCaller = new HashMap<>();

    private final Map<String, TriggerWait> waits = new LinkedHashMap<>();

    public TriggerSession(
            Vertx vertx,
            Configuration configuration,
            TriggerRequest request,
            NodeTarget node,
            BootClock clock,
            TriggerReport report) {
        this.configuration = configuration;
        this.request = request;
        this.node = node;
        this.report = report;
        transport = new TriggerTransport(vertx, configuration, clock, request, node);
        timers = new VertxTimers(vertx);
        this.clock = clock;
        startedAt = clock.now();
    }

    /**
     * Completes with the exit code. Fails with a {@link CommandFailure} if the result for any job is a {@linkplain
     * Verdict.Kind#REFUSAL refusal}.
     *
     * @param callerToken the owner token of the run or {@code exec} that this command is part of
     */
    public Future<ExitCode> run(Optional<String> callerToken) {
        return verdicts(callerToken).compose(this::exitCode);
    }

    /** Like {@link #run}, but completes with the result for each job. The caller must report refusals. */
    public Future<Map<String, Verdict>> verdicts(Optional<String> callerToken) {
        return callerToken
                .filter(token -> request.waits())
                .<Future<?>>map(token -> findLocksOf(token).compose(found -> markAwaited()))
                .orElseGet(Future::succeededFuture)
                .andThen(found -> request.indexers().forEach(this::prepareWait))
                .compose(prepared -> send())
                .compose(sent -> Future.all(
                        request.indexers().stream().map(this::verdict).toList()))
                .map(all -> {
                    Map<String, Verdict> verdicts = new LinkedHashMap<>();
                    request.indexers().forEach(job -> verdicts.put(job, all.resultAt(verdicts.size())));
                    return verdicts;
                })
                .eventually(transport::close);
    }

    /** Finds the jobs that are blocked by a lock that this owner token holds. Never fails. */
    private Future<?> findLocksOf(String token) {
        List<Future<?>> reads = new ArrayList<>();
        for (String job : request.indexers()) {
            IndexerSettings settings = requireNonNull(configuration.indexers().get(job));
            Stream.concat(settings.lockNames().stream(), Stream.of(Deployment.LOCK))
                    .forEach(lock -> reads.add(transport.status(lock).map(status -> {
                        if (status.holder()
                                .filter(holder -> holder.ownerToken().equals(token))
                                .isPresent()) {
                            heldByCaller.merge(job, lock, (one, other) -> one.equals(Deployment.LOCK) ? one : other);
                        }
                        return null;
                    })));
        }
        return Future.join(reads).otherwiseEmpty();
    }

    /**
     * Lets the jobs start even if a deployment is waiting for the caller. Skips the jobs that the caller blocks. Never
     * fails.
     */
    private Future<?> markAwaited() {
        return Future.join(request.indexers().stream()
                        .filter(job -> !heldByCaller.containsKey(job))
                        .map(transport::markAwaited)
                        .toList())
                .otherwiseEmpty();
    }

    /**
     * Creates the wait for one job. A job that the caller blocks is triggered without waiting for its run, so that it
     * runs after the caller has ended.
     */
    private void prepareWait(String job) {
        TriggerRequest own = heldByCaller.containsKey(job)
                ? new TriggerRequest(request.indexers(), request.id(), Optional.empty(), request.onlyInvalid())
                        .sentBy(request.by())
                : request;
        waits.put(job, new TriggerWait(job, own, new JobSource(job), timers, clock, report::event));
    }

    private Verdict unlessBlockedByCaller(String job, Verdict verdict) {
        String lock = heldByCaller.get(job);
        if (lock == null || verdict.exitCode() != ExitCode.DONE) {
            return verdict;
        }
        return Verdict.refusal(
                ExitCode.HELD,
                "--wait would never end, because this command runs inside the exec or run that holds "
                        + (lock.equals(Deployment.LOCK) ? "all locks" : lock)
                        + "; the trigger was sent, and a queued run starts after that has ended."
                        + " Remove --wait, or move this command outside");
    }

    private Future<Void> send() {
        if (configuration.redis().topology() == Topology.NONE) {
            return askNode(
                    StoreConnections.hasSharedStore(configuration)
                            ? FleetHistory.NO_REDIS
                            : "it needs a running node that has this job");
        }
        return transport
                .subscribe(this::onEvent)
                .compose(subscribed -> transport.publish().transform(this::published));
    }

    private Future<Void> published(AsyncResult<Long> subscribers) {
        if (subscribers.failed()) {
            waits.values().forEach(wait -> wait.publishingFailed(FleetHistory.redisUnavailable(subscribers.cause())));
            return Future.succeededFuture();
        }
        if (subscribers.result() == 0) {
            if (configuration.redis().topology() == Topology.CLUSTER) {
                waits.values().forEach(TriggerWait::allowForUncountedNodes);
            }
            return askNode("no node is subscribed to " + transport.channel());
        }
        waits.values().forEach(wait -> wait.published(subscribers.result()));
        return Future.succeededFuture();
    }

    private Future<Void> askNode(String reason) {
        waits.values().forEach(wait -> wait.askNode(reason));
        return Future.succeededFuture();
    }

    private void onEvent(JsonObject json) {
        EventReader.read(json).ifPresent(event -> waits.values().forEach(wait -> wait.onEvent(event)));
    }

    private Future<Verdict> verdict(String job) {
        TriggerWait wait = requireNonNull(waits.get(job));
        return wait.verdict()
                .map(verdict -> unlessBlockedByCaller(job, verdict))
                .compose(verdict -> {
                    return explain(job, wait).transform(done -> {
                        report.decided(job, verdict);
                        return Future.succeededFuture(verdict);
                    });
                });
    }

    /** Says why the trigger has started nothing, if that is known. */
    private Future<?> explain(String job, TriggerWait wait) {
        if (report.silent()) {
            return Future.succeededFuture();
        }
        if (wait.paused()) {
            return transport.status(job).onSuccess(report::paused);
        }
        if (wait.isRepeat()) {
            return earlierUse(job).onSuccess(use -> use.ifPresent(earlier -> report.repeated(job, earlier)));
        }
        return Future.succeededFuture();
    }

    /** Reads the ledger or, if this command cannot, the node's events. */
    private Future<Optional<EarlierUse>> earlierUse(String job) {
        Supplier<Duration> sinceCall = () -> clock.now().minus(startedAt);
        return transport
                .status(job)
                .map(status -> EarlierUse.inLedger(status, request.id(), sinceCall.get()))
                .recover(unreadable -> transport
                        .state(job)
                        .compose(state -> transport.history(job, state))
                        .map(page -> EarlierUse.inEvents(
                                page.published(), request.id(), Instant.now().minus(sinceCall.get()))));
    }

    /**
     * Returns the first non-zero exit code. If there are refusals, fails with one line that groups the jobs by cause.
     */
    private Future<ExitCode> exitCode(Map<String, Verdict> verdicts) {
        ExitCode code = verdicts.values().stream()
                .map(Verdict::exitCode)
                .filter(each -> each != ExitCode.DONE)
                .findFirst()
                .orElse(ExitCode.DONE);
        Map<String, List<String>> jobsByCause = new LinkedHashMap<>();
        verdicts.forEach((job, verdict) -> {
            if (verdict.kind() == Verdict.Kind.REFUSAL) {
                jobsByCause
                        .computeIfAbsent(verdict.message(), cause -> new ArrayList<>())
                        .add(job);
            }
        });
        String line = jobsByCause.entrySet().stream()
                .map(cause -> String.join(", ", cause.getValue()) + ": " + cause.getKey())
                .collect(Collectors.joining("; "));
        return line.isEmpty()
                ? Future.succeededFuture(code)
                : Future.failedFuture(new CommandFailure(code, PrintableText.escaped(line)));
    }

    private final class JobSource implements TriggerWait.Source {
        private final String job;

        JobSource(String job) {
            this.job = job;
        }

        @Override
        public Future<TriggerState> state() {
            return transport.state(job);
        }

        @Override
        public Future<History.Page> history(TriggerState state) {
            return transport.history(job, state);
        }

        @Override
        public Future<Optional<JsonObject>> askNode(String reason) {
            return transport.askNode(job).onSuccess(decision -> {
                if (StoreConnections.hasSharedStore(configuration)) {
                    report.sentOverHttp(job, node, reason);
                }
            });
        }

        @Override
        public void waitsForStore() {
            report.waitsForStore(job);
            // Disconnect, because minutes of login attempts on a hung MySQL server could exceed its max_connect_errors.
            var unused = transport.close();
        }
    }
}
