package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.Redactor;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.EventPublisher;
import io.github.indexercoordinator.event.LogLine;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.SkipReason;
import io.github.indexercoordinator.indexer.RunPings;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.monitor.fleet.PingFailure;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Calls a job's {@code ping} URL when this node starts a run, and again when the run has its final outcome. */
public final class PingVerticle extends VerticleBase implements EventPublisher, RunPings {
    private static final Logger LOG = LoggerFactory.getLogger(PingVerticle.class);
    /** healthchecks.io answers an unknown check with status 200 and this text. */
    private static final String UNKNOWN_CHECK = "(not found)";

    private static final int ATTEMPTS = 3;
    private static final int MAX_QUEUED_PER_JOB = 10;
    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);
    private static final Duration MAX_RETRY_DELAY = Duration.ofMinutes(1);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(1);

    private final LiveConfiguration configuration;
    private final LockOperations locks;
    private final Map<String, JobPings> pingsByJob = new HashMap<>();

    /** Creates the verticle. Deploy it before it receives the first event of a run. */
    public PingVerticle(LiveConfiguration configuration, LockOperations locks) {
        this.locks = locks;
        this.configuration = configuration;
    }

    @Override
    public void publish(CoordinatorEvent event, boolean publishedByStore) {
        if (event instanceof LockWon won && won.run().kind() == RunKind.JOB) {
            started(won.indexerId());
        } else if (event instanceof Released released
                && released.run().kind() == RunKind.JOB
                && released.retryIn().isEmpty()
                && !released.awaitsRepeat()
                && !released.outcome().deferred()) {
            ended(released.indexerId(), released.succeeded());
        } else if (event instanceof CoordinatorEvent.Skipped skipped && skipped.reason() == SkipReason.GIVEN_UP) {
            ping(skipped.indexerId(), "/fail"); // The run's own node may have died, and cannot send this ping.
        }
    }

    @Override
    public void started(String job) {
        ping(job, "/start");
    }

    @Override
    public void ended(String job, boolean succeeded) {
        ping(job, succeeded ? "" : "/fail");
    }

    private void ping(String job, String suffix) {
        IndexerSettings settings = configuration.jobs().get(job);
        if (settings != null && settings.policy().ping().present()) {
            String base = settings.policy().ping().value();
            String url = suffix.isEmpty() ? base : base.replaceFirst("/?(?=[?#]|$)", suffix);
            context.runOnContext(
                    now -> pingsByJob.computeIfAbsent(job, JobPings::new).add(url));
        }
    }

    @Override
    public Future<?> stop() {
        return flush(STOP_LIMIT);
    }

    /** Completes when all queued pings have been sent or given up, or after the time limit. Never fails. */
    public Future<?> flush(Duration limit) {
        Promise<Void> queued = Promise.promise();
        context.runOnContext(now -> queued.complete());
        return queued.future()
                .compose(now -> Future.join(pingsByJob.values().stream()
                                .map(pings -> pings.sending)
                                .toList())
                        .timeout(limit.toMillis(), TimeUnit.MILLISECONDS))
                .otherwiseEmpty();
    }

    /** Sends one job's pings in order, since a late "start" would look like a run that never finishes. */
    private final class JobPings {
        private final String job;
        private final Deque<String> queued = new ArrayDeque<>();
        private Future<Void> sending = Future.succeededFuture();

        JobPings(String job) {
            this.job = job;
        }

        void add(String url) {
            if (queued.size() == MAX_QUEUED_PER_JOB) {
                queued.removeFirst();
            }
            queued.add(url);
            if (sending.isComplete()) {
                sending = drain();
            }
        }

        private Future<Void> drain() {
            String url = queued.poll();
            return url == null ? Future.succeededFuture() : send(url, 1).transform(sent -> drain());
        }

        private Future<Void> send(String url, int attempt) {
            return post(url).transform(result -> {
                if (result.succeeded()) {
                    return record(Optional.empty());
                }
                Duration wait = Collections.max(List.of(RETRY_DELAY, DeliveryException.retryAfterOf(result.cause())));
                if (attempt < ATTEMPTS && wait.compareTo(MAX_RETRY_DELAY) <= 0) {
                    return vertx.timer(wait.toMillis()).compose(due -> send(url, attempt + 1));
                }
                String error = Channel.explain(result.cause());
                LogLine.at(LOG, Level.WARN)
                        .addKeyValue("indexer", job)
                        .addKeyValue("target", Redactor.webhook(url))
                        .addKeyValue("error", error)
                        .log("ping not delivered");
                return record(Optional.of(error));
            });
        }

        private Future<Void> post(String url) {
            JsonObject body = JsonObject.of(
                    "indexer", job, "node", configuration.current().node());
            return new HttpPost(vertx, new Proxies(System.getenv()), configuration.redactor()::redact)
                    .send(url, Map.of(), body)
                    .compose(reply -> reply.contains(UNKNOWN_CHECK)
                            ? Future.failedFuture("the reply is " + reply)
                            : Future.succeededFuture());
        }

        private Future<Void> record(Optional<String> error) {
            return PingFailure.record(locks, job, configuration.current().node(), error)
                    .onFailure(cause -> LOG.debug("the result of a ping was not stored", cause))
                    .otherwiseEmpty()
                    .mapEmpty();
        }
    }
}
