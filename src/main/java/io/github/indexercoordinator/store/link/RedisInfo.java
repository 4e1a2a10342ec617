package io.github.indexercoordinator.store.link;

import io.vertx.core.Future;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** A server's reply to {@code INFO}. */
record RedisInfo(String text) {
    private static final Pattern REPLICA = Pattern.compile("(?m)^slave\\d+:.*state=online,offset=(\\d+)");

    static Future<RedisInfo> read(RedisSession session) {
        return session.send(Request.cmd(Command.INFO)).map(reply -> new RedisInfo(String.valueOf(reply)));
    }

    static Future<RedisInfo> readReplication(RedisSession session) {
        return session.send(Request.cmd(Command.INFO).arg("replication"))
                .map(reply -> new RedisInfo(String.valueOf(reply)));
    }

    /** The position after the newest write in the stream that the server sends to its replicas. */
    long replicationOffset() {
        return number("master_repl_offset");
    }

    /** The position that each synchronized replica has acknowledged. */
    List<Long> replicaOffsets() {
        return REPLICA.matcher(text)
                .results()
                .map(replica -> Long.parseLong(replica.group(1)))
                .toList();
    }

    /** Changes at each start of the server. Empty if the server reports none. */
    String runId() {
        return field("run_id").orElse("");
    }

    /**
     * Identifies the promotion that has made this server a primary; empty if it was started as one. Redis 7 also sets
     * {@code second_repl_offset} when it loads a snapshot, but has then received no replication data.
     */
    Optional<String> promotion() {
        boolean hasReplicated = !field("total_net_repl_input_bytes").equals(Optional.of("0"));
        return field("master_replid2").filter(id -> hasReplicated && number("second_repl_offset") > 0);
    }

    /**
     * A lower bound of the uptime. Redis subtracts two times in whole seconds, which can overstate the uptime by almost
     * a second.
     */
    Duration uptime() {
        long millisIntoSecond = number("server_time_usec") / 1000 % 1000;
        return Duration.ofMillis(Math.max(0, (number("uptime_in_seconds") - 1) * 1000 + millisIntoSecond));
    }

    boolean hasAppendOnlyFile() {
        return number("aof_enabled") == 1;
    }

    private long number(String name) {
        return field(name).map(Long::parseLong).orElse(0L);
    }

    private Optional<String> field(String name) {
        return text.lines()
                .filter(line -> line.startsWith(name + ":"))
                .map(line -> line.substring(name.length() + 1))
                .findFirst();
    }
}
