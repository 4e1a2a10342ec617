package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.Durations;
import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.config.yaml.InvalidValueException;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.Precondition;
import io.github.indexercoordinator.monitor.fleet.RemovedJob;
import io.github.indexercoordinator.trigger.KnownJobs;
import io.vertx.core.Future;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/** Reads a request's path and query parameters. An invalid value fails the request with 400 or 404. */
final class Parameters {
    /** Later times are clamped to this one, so that time arithmetic cannot overflow. */
    private static final Instant LATEST = Instant.parse("2200-01-01T00:00:00Z");

    private Parameters() {}

    /** Returns the first value of a query parameter. An empty value counts as absent. */
    static Optional<String> text(RoutingContext request, String name) {
        return request.queryParam(name).stream().findFirst().filter(value -> !value.isEmpty());
    }

    /** Whether a query parameter has the value {@code true}. */
    static boolean flag(RoutingContext request, String name) {
        return text(request, name).filter("true"::equals).isPresent();
    }

    /** Returns the job's name, or fails the request with 404 if there is no such job. */
    static String known(String indexer, KnownJobs indexers) {
        if (!indexers.contains(indexer)) {
            throw new HttpException(404, indexers.unknownJobError(indexer));
        }
        return indexer;
    }

    /** As {@link #known}, but also accepts a removed job whose run is still in progress. */
    static Future<String> stoppable(String job, KnownJobs jobs, LockOperations locks) {
        return jobs.contains(job)
                ? Future.succeededFuture(job)
                : RemovedJob.isRunning(job, locks).map(running -> running ? job : known(job, jobs));
    }

    /** Reads {@code ifRun}, the run that must hold the job's lock. An empty value requires a free lock. */
    static Precondition seenRun(RoutingContext request) {
        return request.queryParam("ifRun").stream()
                .findFirst()
                .map(Precondition::ofRun)
                .orElse(Precondition.NONE);
    }

    /** Reads {@code ifPausedSince}, the start of the pause that the job must have. An empty value requires none. */
    static Precondition seenPause(RoutingContext request) {
        if (!request.queryParams().contains("ifPausedSince")) {
            return Precondition.NONE;
        }
        try {
            return Precondition.ofPause(
                    text(request, "ifPausedSince").map(Instant::parse).orElse(Instant.EPOCH));
        } catch (DateTimeParseException invalid) {
            throw new HttpException(400, "ifPausedSince must be the job's paused.since, or empty.", invalid);
        }
    }

    /** Reads the parameter {@code since}; see {@link #time(RoutingContext, String, Instant)}. */
    static Optional<Instant> since(RoutingContext request, Instant now) {
        return time(request, "since", now);
    }

    /** Reads a query parameter that is either a timestamp or a duration before {@code now}. */
    static Optional<Instant> time(RoutingContext request, String name, Instant now) {
        return text(request, name).map(text -> time(name, text, now));
    }

    private static Instant time(String name, String text, Instant now) {
        try {
            Instant time = text.contains("T") ? Instant.parse(text) : now.minus(Durations.read(text));
            return time.isBefore(Instant.EPOCH) ? Instant.EPOCH : time.isAfter(LATEST) ? LATEST : time;
        } catch (DateTimeParseException | InvalidValueException unfit) {
            throw new HttpException(
                    400,
                    "%s must be a duration such as 24h or a time such as 2026-11-30T16:05:00Z, not \"%s\"."
                            .formatted(name, PrintableText.excerpt(text)),
                    unfit);
        }
    }
}
