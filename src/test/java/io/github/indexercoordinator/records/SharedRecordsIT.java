package io.github.indexercoordinator.records;

import static io.github.indexercoordinator.records.SharedRecords.ABSENT;
import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.compatibility.TestStores;
import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The contract of shared records on every kind of store. */
final class SharedRecordsIT {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final JsonObject VALUE = JsonObject.of("text", "grün 'quoted'\n");

    @AutoClose
    private final TestStores stores = new TestStores();

    @ParameterizedTest
    @EnumSource
    void recordsAreListedByKindUntilTheyExpireOrAreDeleted(Setup setup) throws Exception {
        SharedRecords records = stores.connect(stores.yaml(setup)).records();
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
        SharedRecords records = stores.connect(stores.yaml(setup)).records();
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
    void aStoreThatMissedADeletionDoesNotRestoreTheRecord() throws Exception {
        SharedRecords both = stores.connect(stores.yaml(Setup.BOTH)).records();
        answer(both.put("node", "web1", VALUE, HOUR));
        answer(stores.connect(stores.yaml(Setup.MYSQL)).records().delete("node", "web1"));

        assertThat(answer(both.list("node"))).isEmpty();
    }

    @Test
    void oneRespondingStoreIsEnoughAndNoneIsAnError() throws Exception {
        SharedRecords both = stores.connect(stores.yaml(Setup.BOTH)).records();
        SharedRecords redisOnly = stores.connect(stores.yaml(Setup.REDIS)).records();
        stores.redisServer().close();

        answer(both.put("node", "web1", VALUE, HOUR));
        assertThat(answer(both.list("node"))).hasSize(1);
        assertThatThrownBy(() -> answer(redisOnly.list("node"))).hasMessageContaining("127.0.0.1");
    }

    @Test
    void anOversizedValueIsRejected() throws Exception {
        SharedRecords records = stores.connect(stores.yaml(Setup.MEMORY)).records();
        assertThatThrownBy(() -> answer(records.put("node", "a", JsonObject.of("x", "x".repeat(15_000)), HOUR)))
                .hasMessageContaining("15000 bytes");
    }
}
