package io.github.indexercoordinator.testing;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Redis;
import io.vertx.redis.client.Request;
import io.vertx.redis.client.Response;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads and changes data in a Redis server as an external client, like {@code redis-cli}. */
public final class RedisProbe {
    private final Redis redis;

    public RedisProbe(Vertx vertx, String uri) {
        redis = Redis.createClient(vertx, uri);
    }

    /** Sends a command and returns its reply, or null for nil. */
    public @Nullable Response rawCommand(String command, Object... arguments) throws Exception {
        return redis.send(Request.cmd(Command.create(command), arguments)).await(10, TimeUnit.SECONDS);
    }

    /** Sends a command and returns its reply as text, or the string {@code "null"} for nil. */
    @CanIgnoreReturnValue
    public String command(String command, Object... arguments) throws Exception {
        return String.valueOf(rawCommand(command, arguments));
    }

    /** Sends a command and returns the elements of its array reply as text. */
    public List<String> list(String command, Object... arguments) throws Exception {
        Response answer = rawCommand(command, arguments);
        return answer == null
                ? List.of()
                : answer.stream().map(Response::toString).toList();
    }

    /** A job's ledger, or an empty object if it has none. */
    public JsonObject ledger(String indexer) throws Exception {
        Response text = rawCommand("hget", "{indexer_lock:" + indexer + "}:ledger", "ledger");
        return text == null ? new JsonObject() : new JsonObject(text.toString());
    }

    /** Overwrites a job's ledger. */
    public void setLedger(String indexer, JsonObject ledger) throws Exception {
        command("hset", "{indexer_lock:" + indexer + "}:ledger", "ledger", ledger.encode());
    }

    /** Whether the job's ledger has a pending run. */
    public boolean hasPendingRun(String indexer) throws Exception {
        JsonObject ledger = ledger(indexer);
        return ledger.getLong("wanted", 0L) > ledger.getLong("settled", 0L);
    }

    /** The outcome of the job's last run, or empty if there is none. */
    public String outcome(String indexer) throws Exception {
        return ledger(indexer).getJsonObject("last", new JsonObject()).getString("outcome", "");
    }

    /** How often the server has run a command since its statistics were reset. */
    public int calls(String command) throws Exception {
        Matcher calls =
                Pattern.compile("cmdstat_" + command + ":calls=(\\d+)").matcher(command("info", "commandstats"));
        return calls.find() ? Integer.parseInt(calls.group(1)) : 0;
    }

    /** The number of connections whose client name starts with this text. */
    public long connections(String name) throws Exception {
        return command("client", "list")
                .lines()
                .filter(line -> line.contains("name=" + name))
                .count();
    }
}
