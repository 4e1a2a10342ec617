package io.github.indexercoordinator.monitor.history.redis;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores;
import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventEntry;
import io.github.indexercoordinator.monitor.history.FleetHistory;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.RunList;
import io.github.indexercoordinator.monitor.history.RunRecords;
import io.github.indexercoordinator.monitor.history.SampleRun;
import io.github.indexercoordinator.node.Servers;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A job's record in a real Redis, after the history has lost the job's events. */
@Tag("gate")
final class JobRecordIT {
    private static final String RESULTS = "indexer:history:results:backup";

    private final Instant firstNight =
            Instant.now().truncatedTo(ChronoUnit.MILLIS).minus(Duration.ofDays(500));
    private final TestStores stores = new TestStores();

    @SuppressWarnings("NullAway.Init") // set before each test
    private Servers servers;

    @SuppressWarnings("NullAway.Init") // set before each test
    private FleetHistory history;

    @BeforeEach
    void connect() throws Exception {
        servers = stores.connect(stores.yaml(Setup.REDIS) + "history: { maxLength: 200000 }\n");
        history = servers.history(FleetHistory.Local.NONE);
        stores.redis().command("hset", "indexer:history:completeness", "created", "0");
    }

    @AfterEach
    void stop() {
        stores.close();
    }

    @Test
    void last400ResultsOutliveTheHistory() throws Exception {
        IntStream.rangeClosed(1, 410).forEach(night -> run(nightly(night, "succeeded", "schedule")));
        trimHistory();

        RunList list = list(night(11).plusSeconds(1));

        assertThat(ids(list(Instant.EPOCH)))
                .isEqualTo(IntStream.iterate(410, night -> night > 10, night -> night - 1)
                        .mapToObj("%016x"::formatted)
                        .toList());
        assertThat(list.runs().get(0).json().getMap())
                .containsEntry("source", "schedule")
                .containsEntry("triggerId", "t410")
                .containsEntry("outcome", "succeeded")
                .containsEntry("exitCode", 0)
                .containsEntry("durationMs", 1000L);
        assertThat(list.runs().get(0).run().startedAt()).isEqualTo(night(410));
        assertThat(list.complete()).isTrue();
        assertThat(list(Instant.EPOCH).warning(Instant::toString).orElseThrow())
                .contains("before " + night(11).plusSeconds(1));
        assertThat(Long.parseLong(stores.redis().command("memory", "usage", RESULTS, "samples", "0")))
                .isLessThan(110_000);
        assertThat(Duration.ofSeconds(Long.parseLong(stores.redis().command("ttl", RESULTS))))
                .isBetween(Duration.ofDays(367), Duration.ofDays(400));
    }

    @Test
    void runWhoseNodeDiedIsKeptAsLost() throws Exception {
        publish(nightly(1, "succeeded", "schedule").won());
        run(nightly(2, "failed", "schedule"));
        run(nightly(3, "succeeded", "schedule"));
        trimHistory();

        assertThat(list(Instant.EPOCH).runs())
                .extracting(RunList.Entry::state)
                .containsExactly(RunRecords.State.ENDED, RunRecords.State.ENDED, RunRecords.State.LOST);
        assertThat(ids(answer(history.failures(query(Instant.EPOCH)))))
                .containsExactly("%016x".formatted(2), "%016x".formatted(1));
        assertThat(answer(history.run("backup", "%016x".formatted(2))).events())
                .extracting(EventEntry::name)
                .containsExactly("released");
    }

    @Test
    void lateResultTakesItsPlaceAmongTheOthers() throws Exception {
        SampleRun duringOutage = nightly(2, "succeeded", "schedule");
        run(nightly(1, "succeeded", "schedule"));
        publish(duringOutage.won());
        run(nightly(3, "succeeded", "schedule"));
        publish(duringOutage.released());
        trimHistory();

        assertThat(stores.redis().command("zcard", RESULTS)).isEqualTo("3");
        assertThat(list(Instant.EPOCH).runs()).allMatch(entry -> entry.state() == RunRecords.State.ENDED);
    }

    @Test
    void runsOfTheWatchDisplaceNoScheduledResult() {
        run(nightly(1, "succeeded", "schedule"));
        IntStream.rangeClosed(2, 601)
                .forEach(number -> run(new SampleRun(
                        "backup",
                        number,
                        night(2).plusSeconds(number),
                        "succeeded",
                        number % 2 == 0 ? "changelog" : "reindex-required")));

        RunList list = list(night(1).plusSeconds(1));

        assertThat(ids(list)).contains("%016x".formatted(1), "%016x".formatted(601));
        assertThat(list.warning(Instant::toString).orElseThrow()).contains("older runs are omitted");
    }

    @Test
    void runOfAnOlderNodeIsAGapInTheRecord() throws Exception {
        run(nightly(1, "succeeded", "schedule"));
        String book = "{indexer_lock:backup}:ledger";
        stores.redis()
                .command(
                        "hset",
                        book,
                        "told",
                        "released old:1:a " + stores.redis().command("hget", book, "told"));
        trimHistory();
        assertThat(list(night(2)).complete()).isFalse();

        run(nightly(3, "succeeded", "schedule"));
        trimHistory();

        assertThat(list(night(2)).complete()).isFalse();
    }

    @Test
    void readingHonorsTheConfiguredLength() throws Exception {
        publish(nightly(1, "succeeded", "schedule").released());
        stores.redis()
                .command(
                        "eval",
                        "for i = 1, 60000 do redis.call('XADD', KEYS[1], '*', 'event', '{}') end",
                        1,
                        "indexer:history");

        assertThat(answer(history.read(query(Instant.EPOCH))).events()).hasSize(1);
    }

    private Instant night(int number) {
        return firstNight.plus(Duration.ofDays(number));
    }

    private SampleRun nightly(int night, String outcome, String source) {
        return new SampleRun("backup", night, night(night), outcome, source);
    }

    private void run(SampleRun run) {
        publish(run.won());
        publish(run.released());
    }

    private void publish(CoordinatorEvent event) {
        answer(servers.stores().redis().publishOnce(event, () -> {}));
    }

    /** Leaves only a recent event of another job, as trimming would. */
    private void trimHistory() throws Exception {
        stores.redis().command("hset", "indexer:history:completeness", "first:indexer:history", "1");
        stores.redis().command("xadd", "indexer:history", "maxlen", 1, "*", "event", "{}");
    }

    private static History.Query query(Instant since) {
        return new History.Query(Optional.of("backup"), since, 1000, /* skips= */ false);
    }

    private RunList list(Instant since) {
        return answer(history.list(query(since)));
    }

    private static List<String> ids(RunList list) {
        return list.runs().stream().map(entry -> entry.run().id()).toList();
    }
}
