package io.github.indexercoordinator.monitor.fleet;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores;
import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.monitor.fleet.members.Member;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.poll.FleetReader;
import io.github.indexercoordinator.monitor.rules.HealthReport;
import io.github.indexercoordinator.monitor.rules.HealthRules;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests damaged shared records. A damaged record must be reported, must not hide other records or resolve a problem,
 * and must be replaceable.
 */
@Tag("gate")
final class UnreadableRecordsIT {
    private static final String JOBS = "indexers: { feed: { expectEvery: 1m } }";
    private static final String FUTURE = "4000000000000";
    private static final String FAR_FUTURE = "+1000000000-12-31T23:59:59Z";

    @TempDir
    Path folder;

    @AutoClose
    private final TestStores stores = new TestStores();

    @Test
    void damagedRedisRecordIsSkippedUntilRewritten() throws Exception {
        Reader reader = connect(Setup.REDIS);
        List<String> fields = new ArrayList<>(List.of(
                "garbage",
                "9".repeat(25) + " " + FUTURE + " {}",
                "1 " + "9".repeat(25) + " {}",
                "1 " + FUTURE + " " + envelope(heartbeat().put("host", "x".repeat(12 << 20)))));
        malformedTexts().forEach(text -> fields.add("1 " + FUTURE + " " + text));

        for (String field : fields) {
            stores.redis().command("HSET", "indexer:history:records:node", "web2", field);
            assertSkippedUntilRewritten(reader, "Redis hash indexer:history:records:node");
        }
    }

    @Test
    void damagedMysqlRecordIsSkippedUntilRewritten() throws Exception {
        Reader reader = connect(Setup.MYSQL);
        List<String> changes = new ArrayList<>(List.of(
                "writes = " + Long.MAX_VALUE, "writes = -1", "expires_at = " + Long.MAX_VALUE, "ledger = X'FFFE'"));
        malformedTexts().forEach(text -> changes.add("ledger = '" + text + "'"));

        for (String change : changes) {
            stores.mysql().query("UPDATE indexer_lock SET " + change + " WHERE name LIKE '%:web2'");
            assertSkippedUntilRewritten(reader, "MySQL table indexer_lock");
        }
    }

    @Test
    void damagedRecordIsReadFromTheStoreWithAnIntactCopy() throws Exception {
        Reader reader = connect(Setup.BOTH);
        stores.redis().command("HSET", "indexer:history:records:node", "web2", "garbage");

        assertThat(reader.read().liveNodes()).hasSize(2);
        assertThat(reader.problems()).extracting(Problem::kind).containsExactly("unreadable-state");

        reader.publish("web2");
        assertThat(reader.problems()).isEmpty();
    }

    @Test
    void aFleetWithoutAReadableHeartbeatIsCritical() throws Exception {
        Reader reader = connect(Setup.REDIS);
        stores.redis()
                .command("HSET", "indexer:history:records:node", "web1", "", "web2", "", "\n".repeat(100_000), "");

        List<Problem> problems = reader.problems();
        assertThat(problems).extracting(Problem::kind).containsExactly("no-nodes", "unreadable-state");
        assertThat(problems.get(0).summary()).contains("readable heartbeat");
        assertThat(problems.get(1).summary())
                .contains("and 2 more")
                .doesNotContain("\n")
                .hasSizeLessThan(1000);
    }

    @Test
    void unreadableExpectationKeepsOverdueOpenAndIsReportedUntilDeleted() throws Exception {
        Reader reader = connect(Setup.REDIS);
        reader.put("expected", "feed", JsonObject.of("cadence", "PT1M", "since", FAR_FUTURE));

        assertThat(HealthRules.evaluate(reader.read()).isResolved(new Problem.Key("overdue", "feed")))
                .isFalse();
        assertThat(reader.problems()).extracting(Problem::subject).containsExactly("records:expected");

        stores.redis().command("HDEL", "indexer:history:records:expected", "feed");
        assertThat(reader.problems()).isEmpty();
    }

    private static void assertSkippedUntilRewritten(Reader reader, String location) {
        FleetSnapshot fleet = reader.read();
        HealthReport report = HealthRules.evaluate(fleet);

        assertThat(fleet.liveNodes()).extracting(Member::name).containsExactly("web1");
        assertThat(report.problems())
                .singleElement()
                .extracting(Problem::summary)
                .asString()
                .contains("web2", location);
        assertThat(List.of(
                        new Problem.Key("node-gone", "web2"),
                        new Problem.Key("reload-failed", "web2"),
                        new Problem.Key("store-down", "redis"),
                        new Problem.Key("view-stuck", "price")))
                .noneMatch(report::isResolved);

        reader.publish("web2");
        assertThat(reader.read().liveNodes()).hasSize(2);
        assertThat(reader.problems()).isEmpty();
    }

    private static List<String> malformedTexts() {
        return List.of(
                "{",
                "[]",
                "[".repeat(10_000),
                "{\"value\":1}",
                envelope(JsonObject.of()),
                envelope(heartbeat().put("host", "x".repeat(Limits.RECORD_BYTES))),
                envelope(heartbeat().put("at", FAR_FUTURE)),
                envelope(heartbeat().put("recoveredAt", FAR_FUTURE)),
                envelope(heartbeat().put("problems", JsonArray.of(1))));
    }

    private static String envelope(JsonObject value) {
        return JsonObject.of("ttlMs", 1000, "value", value).encode();
    }

    private static JsonObject heartbeat() {
        String now = Instant.now().toString();
        return JsonObject.of("at", now, "startedAt", now, "configuredAt", now, "problems", JsonArray.of());
    }

    private Reader connect(Setup setup) throws Exception {
        String yaml = stores.yaml(setup) + JOBS;
        Configuration configuration = new ConfigurationLoader(Map.of(), folder, List.of(), () -> "web1")
                .load(Files.writeString(folder.resolve("c.yaml"), yaml));
        Reader reader =
                new Reader(configuration, FleetSources.of(stores.connect(yaml).stores()));
        reader.publish("web1");
        reader.publish("web2");
        return reader;
    }

    private record Reader(Configuration configuration, FleetSources sources) {
        FleetSnapshot read() {
            return answer(new FleetReader(configuration, sources)
                    .read(configuration.indexers().values()));
        }

        List<Problem> problems() {
            return HealthRules.evaluate(read()).problems();
        }

        void publish(String node) {
            put("node", node, heartbeat().put("configuration", configuration.hash()));
        }

        void put(String kind, String name, JsonObject value) {
            answer(sources.records().put(kind, name, value, Duration.ofHours(1)));
        }
    }
}
