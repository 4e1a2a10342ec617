package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.monitor.contention.Contention;
import io.github.indexercoordinator.trigger.KnownJobs;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * {@code GET /api/contention?since=&indexer=}: reports which jobs were skipped, on which nodes, how often and how far
 * into the lock holder's run, and recommends changes.
 */
public final class ContentionRoutes implements HttpRoutes {
    private static final Duration DEFAULT_PERIOD = Duration.ofHours(24);
    private static final int SKIPS_OF_NAMED = 10;
    private static final int SKIPS_OF_EACH = 3;

    /** Only one period is cached, because its timelines take over 20 MB when the history streams are full. */
    private static final int CACHED_PERIODS = 1;

    private final Vertx vertx;
    private final KnownJobs indexers;
    private final Function<Instant, Future<Contention>> contention;
    private final InstantSource clock;
    private final ResponseCache<Contention> cache;
    private final HistoryReadLimiter limiter = new HistoryReadLimiter();

    /** @param clock supplies the current time, from which a relative {@code since} is calculated */
    public ContentionRoutes(
            Vertx vertx, KnownJobs indexers, Function<Instant, Future<Contention>> contention, InstantSource clock) {
        this.vertx = vertx;
        this.indexers = indexers;
        this.contention = contention;
        this.clock = clock;
        cache = new ResponseCache<>(vertx, CACHED_PERIODS);
    }

    @Override
    public void mount(Router router) {
        router.get("/api/contention").handler(this::get);
    }

    private void get(RoutingContext request) {
        List<String> named = request.queryParam("indexer").stream()
                .filter(name -> !name.isEmpty())
                .distinct()
                .map(name -> Parameters.known(name, indexers))
                .toList();

        int skips = named.isEmpty() ? SKIPS_OF_EACH : SKIPS_OF_NAMED;
        Instant since = since(request);
        // The cache key uses the parameter's text, because a relative time resolves to a different instant in each
        // request.
        String sinceText = Parameters.text(request, "since").orElse("");
        // A reload changes the set of jobs, and can also do so while the answer is being read.
        String key = sinceText + " " + Set.copyOf(indexers.ids()).hashCode();
        limiter.submit(() ->
                        cache.get(key, () -> contention.apply(since)).compose(known -> render(known, named, skips)))
                .onSuccess(json -> {
                    request.response().putHeader(HttpHeaders.CONTENT_TYPE, "application/json");
                    request.end(json);
                })
                .onFailure(cause -> ErrorResponses.failHistoryRead(request, cause));
    }

    /** Renders on a worker thread, because a large fleet's report would block the event loop for a second. */
    private Future<Buffer> render(Contention known, List<String> named, int skips) {
        Collection<String> wanted = named.isEmpty() ? indexers.ids() : named;
        List<String> covered = wanted.stream().filter(known::covers).toList();
        return vertx.executeBlocking(() -> known.json(covered, skips).toBuffer());
    }

    private Instant since(RoutingContext request) {
        Instant now = clock.instant();
        Instant since = Parameters.since(request, now).orElse(now.minus(DEFAULT_PERIOD));
        if (since.isBefore(now.minus(Limits.CONTENTION_TIME)) || since.isAfter(now)) {
            throw new HttpException(
                    400,
                    "since must be within the last %d days, not %s.".formatted(Limits.CONTENTION_TIME.toDays(), since));
        }
        return since;
    }
}
