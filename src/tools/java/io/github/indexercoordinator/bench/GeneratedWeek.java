package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.store.redis.DatabaseTag;
import io.github.indexercoordinator.store.redis.EventNames;
import io.github.indexercoordinator.testing.RespConnection;
import io.github.indexercoordinator.testing.Site;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;

/**
 * The data that 30 nodes leave after a week of racing for 100 one-minute jobs: full streams, hourly skip counters, and
 * the runs on the disk of the node {@code web0}. The week ends with the last full hour.
 */
final class GeneratedWeek {
    static final int NODES = 30;
    static final int JOBS = 100;
    static final int HOURS = 7 * 24;

    private static final int MINUTES = 60 * HOURS;
    private static final EventNames NAMES = new EventNames("indexer:events", "indexer:history", new DatabaseTag(0));

    /** A Lua script that writes an hour's skip counters in the format of version 0.7.0, which is the largest. */
    private static final String COUNT_HOUR = """
            local nodes, jobs, first = tonumber(ARGV[1]), tonumber(ARGV[2]), tonumber(ARGV[3])
            local fields = 0
            for minute = first, first + 1 do
              for job = 0, jobs - 1 do
                local winner = (minute + job) % nodes
                for node = 0, nodes - 1 do
                  if node ~= winner and fields < 5000 then
                    fields = fields + 1
                    redis.call('HSET', KEYS[1], cjson.encode({'job' .. job, 'web' .. node, 'held', 'web' .. winner}), 2)
                  end
                end
              end
            end
            return redis.call('HSET', KEYS[1], 'others', 60 * jobs * (nodes - 1) - 2 * fields)
            """;

    private final Instant start = Instant.now().truncatedTo(ChronoUnit.HOURS).minus(HOURS, ChronoUnit.HOURS);

    /** The node {@code web0} must have run before, and must be stopped. */
    void write(Site site) throws Exception {
        try (PastRuns disk = new PastRuns(site, "web0");
                RespConnection redis = new RespConnection(site.redis().port())) {
            BenchNodes.ask(redis, "DEL", NAMES.stream(), NAMES.skips());
            int maxLength = disk.configuration().history().maxLength();
            for (int minute = 0; minute < MINUTES; minute++) {
                int minutesLeft = MINUTES - minute - 1;
                for (int job = 0; job < JOBS; job++) {
                    Race race = new Race(minute, job, start.plus(Duration.ofMillis(60_000L * minute + 590L * job)));
                    if (race.winner() == 0) {
                        disk.record(race.run());
                    }
                    if (minutesLeft * JOBS * 2 < maxLength) {
                        race.appendRun(redis);
                    }
                    if (minutesLeft * JOBS * (NODES - 1) < maxLength) {
                        race.appendSkips(redis);
                    }
                }
                if (minutesLeft % 60 == 0) {
                    disk.flush();
                }
            }
            for (int hour = 0; hour < HOURS; hour++) {
                String key = NAMES.skipCounts(start.plus(hour, ChronoUnit.HOURS));
                BenchNodes.ask(redis, "EVAL", COUNT_HOUR, "1", key, "" + NODES, "" + JOBS, "" + 2 * hour);
            }
            copyNodeRecords(redis);
        }
    }

    Instant end() {
        return start.plus(HOURS, ChronoUnit.HOURS);
    }

    /** The id of a run of {@code job0} on the disk of {@code web0}, from the week's last half hour. */
    static String recentRun() {
        return PastRuns.id((MINUTES - NODES) * JOBS);
    }

    /** Gives the other nodes the heartbeat and the settings of {@code web0}. */
    private static void copyNodeRecords(RespConnection redis) throws IOException {
        for (Object key : (List<?>) BenchNodes.ask(redis, "KEYS", NAMES.stream() + ":records:*")) {
            String record = Objects.toString(redis.command("HGET", key.toString(), "web0"), "");
            for (int node = 1; node < NODES && !record.isEmpty(); node++) {
                BenchNodes.ask(redis, "HSET", key.toString(), "web" + node, record.replace("web0", "web" + node));
            }
        }
    }

    /** One schedule slot of one job. The nodes win in turn. */
    private record Race(int minute, int job, Instant at) {
        int winner() {
            return (minute + job) % NODES;
        }

        int number() {
            return minute * JOBS + job;
        }

        List<CoordinatorEvent> run() {
            return PastRuns.events("web" + winner(), "job" + job, number(), at);
        }

        void appendRun(RespConnection redis) throws IOException {
            EventJson json = new EventJson("web" + winner());
            for (CoordinatorEvent event : run()) {
                PastRuns.append(redis, NAMES.stream(), event.at(), json.write(event));
            }
        }

        void appendSkips(RespConnection redis) throws IOException {
            for (int node = 0; node < NODES; node++) {
                if (node != winner()) {
                    PastRuns.append(redis, NAMES.skips(), at.plusMillis(node), skip(node));
                }
            }
        }

        private JsonObject skip(int node) {
            return JsonObject.of("redisDatabase", 0, "v", 1, "event", "skipped", "indexer", "job" + job)
                    .put("node", "web" + node)
                    .put("at", EventJson.timestamp(at.plusMillis(node)))
                    .put("triggerId", PastRuns.id(number()))
                    .put("source", "schedule")
                    .put("reason", "held")
                    .put("holder", "web" + winner())
                    .put("holderOwner", "web" + winner() + ":1:" + PastRuns.id(number()))
                    .put("remainingMs", 60_000 - node)
                    .put("store", "redis")
                    .put("intoRunMs", node);
        }
    }
}
