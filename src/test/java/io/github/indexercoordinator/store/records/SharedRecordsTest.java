package io.github.indexercoordinator.store.records;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.store.records.RecordStore.Entry;
import io.github.indexercoordinator.testing.FaultyRecordStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests shared records on stores that miss writes. The stores' clocks differ by three seconds. */
final class SharedRecordsTest {
    private static final String KIND = "silence";
    private static final Duration MONTH = Duration.ofDays(30);
    private static final Duration BRIEF = Duration.ofSeconds(20);
    private static final JsonObject OLD = JsonObject.of("text", "old");
    private static final JsonObject NEW = JsonObject.of("text", "new");

    private long now = 1_800_000_000_000_000L;
    private final RecordStore redisData = new MemoryRecordStore(() -> now);
    private final RecordStore mysqlData = new MemoryRecordStore(() -> now - 3_000_000);
    private final FaultyRecordStore redis = new FaultyRecordStore(redisData);
    private final FaultyRecordStore mysql = new FaultyRecordStore(mysqlData);
    private final SharedRecords records = new SharedRecords(List.of(redis, mysql), 1);
    private final SharedRecords inRedis = new SharedRecords(List.of(redisData), 1);
    private final SharedRecords inMysql = new SharedRecords(List.of(mysqlData), 1);

    @Test
    void expiryOfAShortLivedRecordDoesNotRestoreTheCopyThatItReplaced() {
        answer(records.put(KIND, "feed", OLD, MONTH));
        mysql.refusesWrites = true;
        answer(records.put(KIND, "feed", NEW, BRIEF));

        pass(Duration.ofSeconds(19));
        assertThat(answer(records.list(KIND))).singleElement().satisfies(record -> {
            assertThat(record.value()).isEqualTo(NEW);
            assertThat(record.age()).hasSeconds(19);
        });
        pass(Duration.ofSeconds(1));
        assertThat(answer(records.list(KIND))).isEmpty();
        assertThat(answer(records.delete(KIND, "feed"))).isFalse();
        pass(MONTH.minusSeconds(21));
        assertThat(answer(records.list(KIND))).isEmpty();
    }

    @Test
    void expiryOfARecreatedRecordDoesNotRestoreTheDeletedCopy() {
        answer(records.put(KIND, "feed", OLD, MONTH));
        mysql.down = true;
        answer(records.delete(KIND, "feed"));
        assertThat(answer(records.replace(KIND, "feed", SharedRecords.ABSENT, NEW, BRIEF)))
                .isTrue();

        pass(Duration.ofDays(1));
        mysql.down = false;
        assertThat(answer(records.list(KIND))).isEmpty();
    }

    @Test
    void writeAndDeletionSupersedeACopyThatOnlyAnUnreachableStoreHas() {
        records.declareLongestTtl(KIND, MONTH);
        answer(inMysql.put(KIND, "replaced", OLD, MONTH));
        answer(inMysql.put(KIND, "deleted", OLD, MONTH));
        mysql.down = true;
        answer(records.put(KIND, "replaced", NEW, BRIEF));
        assertThat(answer(records.delete(KIND, "deleted"))).isFalse();

        pass(Duration.ofDays(29));
        mysql.down = false;
        assertThat(answer(records.list(KIND))).isEmpty();
        answer(records.repair());
        assertThat(answer(inMysql.list(KIND))).isEmpty();
    }

    @Test
    void delayedRepairKeepsTheAgeAndExpiry() {
        records.validate(KIND, value -> true);
        answer(inRedis.put(KIND, "feed", OLD, Duration.ofHours(1)));
        pass(Duration.ofMinutes(10));
        Promise<Void> arrival = Promise.promise();
        mysql.writeGate = arrival.future();
        Future<Boolean> repair = records.repair();
        pass(Duration.ofMinutes(10));
        arrival.complete();

        assertThat(answer(repair)).isTrue();
        assertThat(answer(inMysql.list(KIND))).hasSize(1).isEqualTo(answer(inRedis.list(KIND)));
        pass(Duration.ofMinutes(40));
        assertThat(answer(inMysql.list(KIND))).isEmpty();
    }

    @Test
    void delayedRepairYieldsToANewerRecord() {
        records.validate(KIND, value -> true);
        answer(inRedis.put(KIND, "feed", OLD, MONTH));
        Promise<Void> arrival = Promise.promise();
        mysql.writeGate = arrival.future();
        Future<Boolean> repair = records.repair();
        pass(BRIEF);
        answer(inMysql.put(KIND, "feed", NEW, MONTH));
        arrival.complete();

        assertThat(answer(repair)).isFalse();
        assertThat(answer(inMysql.list(KIND))).extracting(SharedRecord::value).containsExactly(NEW);
    }

    @Test
    void writeIsNotLostToARepairThatOvertakesIt() {
        answer(inMysql.put(KIND, "feed", OLD, MONTH));
        SharedRecords otherNode = new SharedRecords(List.of(redisData, mysqlData), 1);
        otherNode.validate(KIND, value -> true);
        Promise<Void> arrival = Promise.promise();
        redis.writeGate = arrival.future();
        mysql.down = true;
        Future<Void> write = records.put(KIND, "feed", NEW, MONTH);
        assertThat(answer(otherNode.repair())).isTrue();
        arrival.complete();
        answer(write);

        assertThat(answer(otherNode.list(KIND))).extracting(SharedRecord::value).containsExactly(NEW);
    }

    @Test
    void repairWritesNothingIfTheStoresAgreeOrARewriteMayBeInFlight() {
        answer(records.put(KIND, "feed", OLD, MONTH));
        answer(records.put(KIND, "deleted", OLD, MONTH));
        answer(records.delete(KIND, "deleted"));
        pass(Duration.ofSeconds(9));
        answer(inRedis.put(KIND, "feed", NEW, MONTH));
        int before = redis.writes + mysql.writes;

        assertThat(answer(records.repair())).isFalse();
        assertThat(redis.writes + mysql.writes).isEqualTo(before);
        pass(Duration.ofSeconds(1));
        assertThat(answer(records.repair())).isTrue();
        assertThat(answer(records.repair())).isFalse();
        assertThat(redis.writes + mysql.writes).isEqualTo(before + 1);
    }

    @Test
    @Tag("gate")
    void repairOfThousandsOfRecordsStopsAtTheFirstFailureAndResumes() {
        records.validate(KIND, value -> true);
        for (int i = 0; i < 3000; i++) {
            answer(redisData.write(KIND, new Entry("job" + i, 1, RecordText.encode(OLD, MONTH, MONTH), MONTH), 0));
        }
        mysql.refusesWrites = true;
        assertThat(answer(records.repair())).isFalse();
        assertThat(mysql.writes).isOne();

        mysql.refusesWrites = false;
        assertThat(answer(records.repair())).isTrue();
        assertThat(answer(inMysql.list(KIND))).hasSize(3000);
    }

    @Test
    void repairDoesNotCopyAnUnreadableRecord() {
        answer(records.put(KIND, "feed", OLD, MONTH));
        answer(redisData.write(KIND, new Entry("feed", now + 1, "{", MONTH), now));

        assertThat(answer(records.repair())).isFalse();
        assertThat(answer(inMysql.list(KIND))).extracting(SharedRecord::value).containsExactly(OLD);
    }

    @Test
    void redlockServersAgreeAfterATieAndADataLoss() {
        RecordStore emptied = new MemoryRecordStore(() -> now);
        List<RecordStore> servers = List.of(redisData, mysqlData, emptied);
        SharedRecords redlock = new SharedRecords(servers, 2);
        redlock.validate(KIND, value -> true);
        answer(redisData.write(KIND, new Entry("feed", 7, RecordText.encode(NEW, MONTH, MONTH), MONTH), 0));
        answer(mysqlData.write(KIND, new Entry("feed", 7, RecordText.encode(OLD, MONTH, MONTH), MONTH), 0));
        pass(BRIEF);

        assertThat(answer(redlock.repair())).isTrue();
        assertThat(servers)
                .allSatisfy(server -> assertThat(
                                answer(server.read(KIND, Optional.empty())).entries())
                        .extracting(Entry::text)
                        .containsExactly(RecordText.encode(NEW, MONTH, MONTH)));
    }

    private void pass(Duration time) {
        now += time.toNanos() / 1000;
    }
}
