package io.github.indexercoordinator.node.doctor;

import io.github.indexercoordinator.store.link.RedisLink;
import io.vertx.core.Future;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import io.vertx.redis.client.Response;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** Whether the Redis database of the locks also holds Magento's data, which is flushed routinely. */
public enum MagentoKeys {
    NONE,
    CACHE,
    SESSIONS,
    /** SCAN was refused, or the database is too large to search. */
    UNKNOWN;

    private static final int PAGE_SIZE = 1000;
    private static final int MAX_PAGES = 200;

    /** Magento 2.4.9 uses the second form of cache key. */
    private static final Pattern CACHE_KEY = Pattern.compile("zc:|cache:.*tags:");

    /** Searches the database. Never fails. */
    public static Future<MagentoKeys> in(RedisLink redis) {
        return scan(redis, "0", MAX_PAGES).otherwise(UNKNOWN);
    }

    private static Future<MagentoKeys> scan(RedisLink redis, String cursor, int pagesLeft) {
        if (pagesLeft == 0) {
            return Future.succeededFuture(UNKNOWN);
        }
        return redis.send(Request.cmd(Command.SCAN).arg(cursor).arg("COUNT").arg(PAGE_SIZE))
                .compose(reply -> {
                    Response page = Objects.requireNonNull(reply);
                    MagentoKeys found =
                            among(page.get(1).stream().map(Response::toString).toList());
                    String next = page.get(0).toString();
                    return found != NONE || next.equals("0")
                            ? Future.succeededFuture(found)
                            : scan(redis, next, pagesLeft - 1);
                });
    }

    private static MagentoKeys among(List<String> keys) {
        if (keys.stream().anyMatch(key -> CACHE_KEY.matcher(key).lookingAt())) {
            return CACHE;
        }
        return keys.stream().anyMatch(key -> key.startsWith("sess_")) ? SESSIONS : NONE;
    }
}
