package io.github.indexercoordinator.store.records;

import static io.github.indexercoordinator.store.records.SharedRecords.ABSENT;
import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.compatibility.TestStores;
import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.e2e.Fleet;
import io.github.indexercoordinator.store.StoreConnections;
import io.github.indexercoordinator.store.records.RecordStore.Entry;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests shared records on real lock stores and in memory. */
final class SharedRecordsIT {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final JsonObject VALUE = JsonObject.of("text", "grün 'quoted'\n");

    @AutoClose
    private final TestStores stores = new TestStores();

    @ParameterizedTest
    @EnumSource
    void recordsAreListedByKindUntilTheyExpireOrAreDeleted(Setup setup) throws Exception {
        SharedRecords records = stores.connect(stores.yaml(setup)).stores().records();
        answer(records.put("node", "äther 1", VALUE, HOUR));
        answer(records.put("node", "brief", VALUE, Duration.ofMillis(50)));
        answer(records.put("node-x", "other", VALUE, HOUR));

        eventually(
                "the record expires",
                () -> answer(records.read("node", "brief")).isEmpty());
        assertThat(answer(records.list("node"))).singleElement().satisfies(record -> {
            assertThat(record.name()).isEqualTo("äther 1");
            assertThat(record.value().encode()).isEqualTo(VALUE.encode());
            assertThat(record.age()).isBetween(Duration.ofMillis(40), Duration.ofMinutes(5));
        });

        assertThat(answer(records.delete("node", "äther 1"))).isTrue();
        assertThat(answer(records.delete("node", "äther 1"))).isFalse();
        assertThat(answer(records.list("node"))).isEmpty();
        assertThat(answer(records.replace("node", "äther 1", ABSENT, VALUE, HOUR)))
                .isTrue();
        assertThat(answer(records.replace("node", "brief", ABSENT, VALUE, HOUR)))
                .isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void exactlyOneOfSimultaneousWritersWins(Setup setup) throws Exception {
        SharedRecords records = stores.connect(stores.yaml(setup)).stores().records();
        for (int round = 0; round < 3; round++) {
            long version = answer(records.read("notify", "sender"))
                    .map(SharedRecord::version)
                    .orElse(ABSENT);
            List<Future<Boolean>> writes = IntStream.range(0, 8)
                    .mapToObj(writer -> records.replace("notify", "sender", version, JsonObject.of("by", writer), HOUR))
                    .toList();
            List<Boolean> won = answer(Future.all(writes)).list();

            assertThat(won).containsOnlyOnce(true);
            assertThat(answer(records.read("notify", "sender"))
                            .orElseThrow()
                            .value()
                            .getInteger("by"))
                    .isEqualTo(won.indexOf(true));
        }
    }

    @Test
    void storeThatMissedADeletionDoesNotRestoreTheRecord() throws Exception {
        SharedRecords both = stores.connect(stores.yaml(Setup.BOTH)).stores().records();
        answer(both.put("node", "web1", VALUE, HOUR));
        answer(stores.connect(stores.yaml(Setup.MYSQL)).stores().records().delete("node", "web1"));

        assertThat(answer(both.list("node"))).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS", "MYSQL"})
    void repairCopiesRecordsAndDeletionsWithTheirVersionAndAge(Setup written) throws Exception {
        SharedRecords both = stores.connect(stores.yaml(Setup.BOTH)).stores().records();
        SharedRecords source = stores.connect(stores.yaml(written)).stores().records();
        SharedRecords target = stores.connect(stores.yaml(written == Setup.REDIS ? Setup.MYSQL : Setup.REDIS))
                .stores()
                .records();
        answer(both.put("node", "deleted", VALUE, HOUR));
        answer(source.delete("node", "deleted"));
        answer(source.put("node", "added", VALUE, HOUR));

        assertThat(answer(both.repair())).isTrue();

        SharedRecord original = answer(source.read("node", "added")).orElseThrow();
        assertThat(answer(target.list("node"))).singleElement().satisfies(copy -> {
            assertThat(copy.version()).isEqualTo(original.version());
            assertThat(copy.value()).isEqualTo(original.value());
            // Redis counts whole milliseconds.
            assertThat(copy.age()).isBetween(original.age().minusMillis(2), Duration.ofMinutes(5));
        });
        assertThat(answer(both.repair())).isFalse();
    }

    @Test
    void recordLifetimeCanCountFromAnEarlierTime() throws Exception {
        StoreConnections connections = stores.connect(stores.yaml(Setup.BOTH)).stores();
        RecordStore redis = new RedisRecordStore(connections.redis().all().get(0), "indexer:history");
        RecordStore mysql = new MysqlRecordStore(
                connections.mysql().orElseThrow().link(),
                Optional::empty,
                "indexer_lock",
                Fleet.configuration("web1", "").lockKeys());
        for (RecordStore store : List.of(redis, mysql)) {
            for (long version = 1; version <= 2; version++) {
                long halfAnHourAgo =
                        answer(store.read("node", Optional.empty())).clockMicros() - 1_800_000_000L;
                Entry late = new Entry("web1", version, "{}", HOUR, OptionalLong.of(halfAnHourAgo));

                assertThat(answer(store.write("node", late, version - 1))).isTrue();
                assertThat(answer(store.read("node", Optional.empty())).entries())
                        .singleElement()
                        .satisfies(entry ->
                                assertThat(entry.timeLeft()).isBetween(Duration.ofMinutes(25), Duration.ofMinutes(30)));
            }
        }
    }

    @Test
    void recordsNeedOneRespondingStoreAndFailWithoutAny() throws Exception {
        SharedRecords both = stores.connect(stores.yaml(Setup.BOTH)).stores().records();
        SharedRecords redisOnly =
                stores.connect(stores.yaml(Setup.REDIS)).stores().records();
        stores.redisServer().close();

        answer(both.put("node", "web1", VALUE, HOUR));
        assertThat(answer(both.list("node"))).hasSize(1);
        assertThatThrownBy(() -> answer(redisOnly.list("node"))).hasMessageContaining("127.0.0.1");
    }

    @Test
    void oversizedRecordValueIsRejected() throws Exception {
        SharedRecords records =
                stores.connect(stores.yaml(Setup.MEMORY)).stores().records();
        assertThatThrownBy(() -> answer(records.put("node", "a", JsonObject.of("x", "x".repeat(15_000)), HOUR)))
                .hasMessageContaining("15000 bytes");
    }
}
