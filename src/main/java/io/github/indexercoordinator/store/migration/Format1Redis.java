package io.github.indexercoordinator.store.migration;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.Digest;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStore.View;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.link.RedisScript;
import io.github.indexercoordinator.store.redis.RedisKeys;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import io.vertx.redis.client.Response;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Format 1 in Redis: the keys {@code :fence}, {@code :run}, {@code :pending} and {@code :done:HASH} next to each lock.
 * A pause is a {@link PauseKey}. Thread-safe.
 */
public final class Format1Redis implements Format1Source {
    private static final RedisScript READ = RedisScript.ofResource("/lua/format1-job.lua");
    private static final RedisScript TTLS = RedisScript.ofResource("/lua/ttls.lua");
    private static final String DONE = "done:";
    private static final int SHA256_DIGITS = 64;
    private static final int PAGE = 1000;

    private final Vertx vertx;
    private final RedisLink link;
    private final RedisKeys keys;
    private final PauseKeyImport pauseKeys;
    private @Nullable Future<Set<String>> idSearch;

    public Format1Redis(Vertx vertx, RedisLink link, RedisKeys keys, PauseKeyImport pauseKeys) {
        this.vertx = vertx;
        this.link = link;
        this.keys = keys;
        this.pauseKeys = pauseKeys;
    }

    @Override
    public Future<Boolean> importPause(String store, String job, View view) {
        return pauseKeys.run(link, keys, store, job, view);
    }

    @Override
    public Future<Optional<Format1Job>> read(String job) {
        List<String> names =
                List.of(keys.companion(job, "fence"), keys.companion(job, "run"), keys.companion(job, "pending"));
        return link.run(READ, names, List.of())
                .map(reply -> Optional.ofNullable(reply).map(Format1Redis::job));
    }

    private static Format1Job job(Response reply) {
        JsonObject run = object(reply.get(1));
        JsonObject pending = object(reply.get(2));
        return new Format1Job(
                number(reply.get(0).toString()),
                new Format1Job.Run(
                        number(run, "fence"),
                        text(run, "owner"),
                        new Ledger.Request(text(run, "triggerId"), text(run, "source"), number(run, "startedAt")),
                        (int) number(run, "attempt"),
                        (int) number(run, "abandoned"),
                        text(run, "outcome"),
                        text(run, "detail"),
                        number(run, "endedAt")),
                number(pending, "since"),
                new Ledger.Request(text(pending, "triggerId"), text(pending, "source"), number(pending, "at") / 1000),
                Pause.NONE);
    }

    @Override
    public Future<Map<String, Duration>> usedIds(String job, long clock) {
        String prefix = keys.companion(job, DONE);
        // The search is shared between jobs, but each job must continue on its own context.
        return Future.fromCompletionStage(idKeys().toCompletionStage(), vertx.getOrCreateContext())
                .compose(all -> {
                    List<String> ofJob =
                            all.stream().filter(key -> key.startsWith(prefix)).toList();
                    return link.run(TTLS, ofJob, List.of()).map(ttls -> {
                        Map<String, Duration> ids = new HashMap<>();
                        for (int i = 0; i < ofJob.size(); i++) {
                            long left = requireNonNull(ttls).get(i).toLong();
                            if (left > 0) {
                                ids.put(ofJob.get(i).substring(prefix.length()), Duration.ofMillis(left));
                            }
                        }
                        return ids;
                    });
                });
    }

    /**
     * Finds the keys of used trigger ids with SCAN. If the server rejects SCAN, as it does with the documented ACL, the
     * keys that may exist are derived from the history.
     */
    private synchronized Future<Set<String>> idKeys() {
        if (idSearch == null || idSearch.failed()) {
            idSearch = scan("0", new HashSet<>())
                    .recover(cause -> cause instanceof LinkFailure failure
                                    && !failure.code().isEmpty()
                            ? searchHistory("+", new HashSet<>())
                            : Future.failedFuture(cause));
        }
        return idSearch;
    }

    private Future<Set<String>> scan(String cursor, Set<String> found) {
        String pattern = "*:" + DONE + "?".repeat(SHA256_DIGITS);
        return link.send(Request.cmd(Command.SCAN, cursor, "MATCH", pattern, "COUNT", 20 * PAGE))
                .compose(page -> {
                    requireNonNull(page).get(1).forEach(key -> found.add(key.toString()));
                    String next = page.get(0).toString();
                    return next.equals("0") ? Future.succeededFuture(found) : scan(next, found);
                });
    }

    private Future<Set<String>> searchHistory(String from, Set<String> found) {
        return link.send(Request.cmd(Command.XREVRANGE, keys.history(), from, "-", "COUNT", PAGE))
                .compose(page -> {
                    for (Response entry : requireNonNull(page)) {
                        JsonObject event = object(entry.get(1).get(1));
                        found.add(keys.companion(
                                text(event, "indexer"), DONE + Digest.hex("SHA-256", text(event, "triggerId"))));
                    }
                    return page.size() < PAGE
                            ? Future.succeededFuture(found)
                            : searchHistory("(" + page.get(PAGE - 1).get(0), found);
                });
    }

    /** Parses a JSON object. A malformed value counts as absent, as it does for the nodes that use format 1. */
    private static JsonObject object(Response json) {
        try {
            return Json.decodeValue(json.toString()) instanceof JsonObject object ? object : JsonObject.of();
        } catch (DecodeException malformed) {
            return JsonObject.of();
        }
    }

    private static String text(JsonObject json, String name) {
        return json.getValue(name) instanceof String text ? text : "";
    }

    private static long number(JsonObject json, String name) {
        return number(text(json, name));
    }

    private static long number(String digits) {
        return digits.matches("\\d{1,18}") ? Long.parseLong(digits) : 0;
    }
}
