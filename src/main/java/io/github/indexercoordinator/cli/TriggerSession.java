package io.github.indexercoordinator.cli;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.RedisSettings.Topology;
import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.event.History;
import io.github.indexercoordinator.event.PrintableText;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.VertxTimers;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** One call of {@code trigger}, from connecting to the exit code. Used on the command's event loop. */
final class TriggerSession {
    private static final Duration RECOVERY_MARGIN = Duration.ofSeconds(2);

    private final Configuration configuration;
    private final TriggerRequest request;
    private final NodeTarget node;
    private final TriggerReport report;
    private final TriggerTransport transport;
    private final Map<String, TriggerWait> waits = new LinkedHashMap<>();

    TriggerSession(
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
        for (String job : request.indexers()) {
            waits.put(
                    job,
                    new TriggerWait(job, request, new JobSource(job), new VertxTimers(vertx), clock, report::event));
        }
    }

    /** Completes with the exit code. Fails with a {@link CommandFailure} if no node accepted one of the jobs. */
    Future<ExitCode> run() {
        return send().compose(sent -> Future.all(
                        request.indexers().stream().map(this::verdict).toList()))
                .compose(all -> exitCode(all.list()))
                .eventually(transport::close);
    }

    private Future<Void> send() {
        if (configuration.redis().topology() == Topology.NONE) {
            return askNode(RedisOrNode.NO_REDIS);
        }
        return transport
                .subscribe(this::onEvent)
                .compose(subscribed -> transport.publish().transform(this::published));
    }

    private Future<Void> published(AsyncResult<Long> subscribers) {
        if (subscribers.failed()) {
            return askNode(RedisOrNode.unavailable(subscribers.cause()));
        }
        if (subscribers.result() == 0) {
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
        return wait.verdict().compose(verdict -> {
            Future<?> explained = wait.paused() && !report.silent()
                    ? transport.status(job).onSuccess(report::paused)
                    : Future.succeededFuture();
            return explained.transform(done -> {
                report.decided(job, verdict);
                return Future.succeededFuture(verdict);
            });
        });
    }

    /** The first non-zero code counts. Refusals become one line, in which jobs with the same cause are grouped. */
    private Future<ExitCode> exitCode(List<Verdict> verdicts) {
        ExitCode code = verdicts.stream()
                .map(Verdict::exitCode)
                .filter(each -> each != ExitCode.DONE)
                .findFirst()
                .orElse(ExitCode.DONE);
        Map<String, List<String>> jobsByCause = new LinkedHashMap<>();
        for (int i = 0; i < verdicts.size(); i++) {
            if (verdicts.get(i).kind() == Verdict.Kind.REFUSAL) {
                jobsByCause
                        .computeIfAbsent(verdicts.get(i).message(), cause -> new ArrayList<>())
                        .add(request.indexers().get(i));
            }
        }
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
            return transport.askNode(job).onSuccess(decision -> report.sentOverHttp(job, node, reason));
        }

        @Override
        public Duration recovery() {
            Duration once = requireNonNull(configuration.indexers().get(job))
                    .heartbeat()
                    .plus(configuration.redis().commandTimeout());
            // Such a node may wait twice. Only a caller that waits for the run anyway is kept that long.
            return once.multipliedBy(request.waits() ? 2 : 1).plus(RECOVERY_MARGIN);
        }
    }
}
