package io.github.indexercoordinator.monitor.history;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventEntry;
import io.github.indexercoordinator.event.EventId;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.indexer.OutputChunk;
import io.github.indexercoordinator.monitor.contention.ContentionReading;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FleetHistoryTest {
    private static final Instant START = Instant.parse("2026-11-30T16:00:00Z");
    private static final History.Query ALL = new History.Query(Optional.empty(), START, 100, /* skips= */ false);
    private static final History DOWN = query -> Future.failedFuture("connection refused");
    private static final SampleRun OLD = SampleRun.failed("price", 1, START);
    private static final SampleRun NEW = SampleRun.succeeded("price", 2, START.plusSeconds(60));

    /**
     * Returns a history of these runs that reports itself as complete. Each event is recorded {@code delayMs} after it
     * happened.
     */
    private static History with(int delayMs, SampleRun... runs) {
        List<EventEntry> events = Stream.of(runs)
                .<CoordinatorEvent>flatMap(run -> Stream.of(run.won(), run.released()))
                .map(event -> new EventEntry(
                        new EventId(event.at().toEpochMilli() + delayMs, 0),
                        SampleRun.JSON.write(event).put("ofALaterRelease", true)))
                .toList();
        return query -> Future.succeededFuture(History.Page.of(
                query,
                events.stream()
                        .filter(event -> query.fits(event) && query.includes(event.id()))
                        .toList(),
                Optional.of(Instant.EPOCH)));
    }

    private static FleetHistory redlock(History... servers) {
        return new FleetHistory(List.of(servers), Optional.empty(), LedgerHistory.NONE, FleetHistory.Local.NONE);
    }

    private static List<String> contentionGaps(FleetHistory history) {
        return answer(new ContentionReading(List.of("price"), history, () -> START.plusSeconds(600)).read(START))
                .partial();
    }

    @Test
    void historyIsCompleteIfOneRedlockServerIsDownOrEmpty() {
        for (History first : List.of(DOWN, with(0), with(0, NEW))) {
            FleetHistory history = redlock(first, with(1, OLD, NEW), with(2, OLD, NEW));
            History.Page page = answer(history.read(ALL));
            List<EventEntry> replayed = new ArrayList<>();

            assertThat(page.events()).hasSize(4).allMatch(event -> event.json().containsKey("ofALaterRelease"));
            assertThat(page.complete()).isTrue();
            assertThat(answer(history.replay(START, replayed::add)).completeSince())
                    .contains(Instant.EPOCH);
            assertThat(replayed).hasSize(4);
        }
    }

    @Test
    void historyFromAMinorityOfRedlockServersIsIncomplete() {
        assertThat(answer(redlock(with(0), DOWN, DOWN).read(ALL)).complete()).isFalse();
        assertThat(contentionGaps(redlock(with(0), DOWN, DOWN)))
                .containsExactly("events may be missing, because most Redis servers are unreachable");
    }

    @Test
    void redlockHistoryIsCompleteOnlyForThePeriodThatAMajorityKept() {
        Instant loss = START.plusSeconds(90);
        History emptied = query -> Future.succeededFuture(History.Page.of(query, List.of(), Optional.of(loss)));

        assertThat(answer(redlock(emptied, with(0), with(0)).read(ALL)).complete())
                .isTrue();
        assertThat(answer(redlock(emptied, DOWN, with(0)).read(ALL)).completeSince())
                .contains(loss);
        assertThat(contentionGaps(redlock(emptied, with(0), with(0)))).isEmpty();
        assertThat(contentionGaps(redlock(emptied, DOWN, with(0))))
                .singleElement()
                .asString()
                .contains(EventJson.timestamp(loss));
    }

    @Test
    void pagesDoNotRepeatAnEventThatServersRecordedAtDifferentTimes() {
        FleetHistory history = redlock(with(5, OLD, NEW), with(0, OLD, NEW), with(9, OLD, NEW));
        History.Query three = new History.Query(Optional.empty(), START, 3, /* skips= */ false);

        History.Page second = answer(
                history.read(three.olderThan(answer(history.read(three)).next().orElseThrow())));

        assertThat(second.events()).extracting(EventEntry::identity).containsExactly("lock-won " + OLD.id());
    }

    @Test
    void diskAddsEventsThatRedisLostAndMarksTheHistoryIncomplete() {
        FleetHistory.Local local =
                new FleetHistory.Local(Optional.of("web1"), DOWN, "", Optional.of(with(0, OLD, NEW)));
        FleetHistory history = new FleetHistory(List.of(with(3, NEW)), Optional.empty(), LedgerHistory.NONE, local);

        History.Page page = answer(history.read(ALL));

        assertThat(page.events()).hasSize(4);
        assertThat(page.completeSince()).contains(OLD.released().at().plusMillis(1));
    }

    @Test
    void diskFillsAGapInTheRedisHistory() {
        SampleRun duringOutage = SampleRun.failed("price", 3, START.plusSeconds(30));
        FleetHistory.Local local =
                new FleetHistory.Local(Optional.of("web1"), DOWN, "", Optional.of(with(0, OLD, duringOutage, NEW)));
        FleetHistory history =
                new FleetHistory(List.of(with(3, OLD, NEW)), Optional.empty(), LedgerHistory.NONE, local);

        History.Page page = answer(history.read(ALL));

        assertThat(page.events()).hasSize(6);
        assertThat(page.completeSince()).contains(duringOutage.released().at().plusMillis(1));
    }

    @Test
    void historyErrorNamesBothCausesIfNoSourceIsAvailable() {
        assertThatThrownBy(() -> answer(redlock(DOWN).read(ALL)))
                .isInstanceOf(HistoryUnavailable.class)
                .hasMessage("Redis is unavailable: connection refused; no node was contacted");
    }

    @Test
    void aFailureIsFoundBehindManyPagesOfSuccesses() {
        SampleRun[] runs = IntStream.rangeClosed(1, 500)
                .mapToObj(number ->
                        number == 1 ? OLD : SampleRun.succeeded("price", number, START.plusSeconds(2L * number)))
                .toArray(SampleRun[]::new);

        RunList records = answer(redlock(with(0, runs)).failures(ALL));

        assertThat(records.runs()).extracting(entry -> entry.run().id()).containsExactly(OLD.id());
        assertThat(records.page().next()).isEmpty();
    }

    @Test
    void aFailureSearchIsOnlyAsCompleteAsItsLeastCompletePage() {
        SampleRun[] runs = IntStream.rangeClosed(1, 120)
                .mapToObj(number -> SampleRun.succeeded("price", number, START.plusSeconds(2L * number)))
                .toArray(SampleRun[]::new);
        FleetHistory.Local local = new FleetHistory.Local(Optional.of("web1"), DOWN, "", Optional.of(with(0, runs)));
        FleetHistory emptiedRedis = new FleetHistory(List.of(with(0)), Optional.empty(), LedgerHistory.NONE, local);

        RunList records = answer(emptiedRedis.failures(ALL));

        assertThat(records.page().completeSince())
                .contains(runs[runs.length - 1].released().at().plusMillis(1));
    }

    @Test
    void commandReadsOutputFromDiskAfterOneFailedRelayRequest() {
        List<Long> relayed = new ArrayList<>();
        History relay = chunks(offset -> {
            relayed.add(offset);
            return Future.failedFuture(new MissingOutput(MissingOutput.Kind.UNREACHABLE, "web1 did not respond"));
        });
        History disk = chunks(offset ->
                Future.succeededFuture(OutputChunk.of("web1", offset + "\n", Optional.of(offset + 1), List.of())));
        FleetHistory.Local command = new FleetHistory.Local(Optional.empty(), DOWN, "", Optional.of(disk));
        FleetHistory history = new FleetHistory(List.of(with(0)), Optional.of(relay), LedgerHistory.NONE, command);
        RunReference run = RunReference.of("price", OLD.id()).on("web1");

        for (long offset = 0; offset < 3; offset++) {
            assertThat(answer(history.chunk(run, offset)).text()).isEqualTo(offset + "\n");
        }

        assertThat(relayed).containsExactly(0L);
    }

    private static History chunks(LongFunction<Future<OutputChunk>> byOffset) {
        return new History() {
            @Override
            public Future<Page> read(Query query) {
                return DOWN.read(query);
            }

            @Override
            public Future<OutputChunk> chunk(RunReference run, long offset) {
                return byOffset.apply(offset);
            }
        };
    }

    @Test
    void singleNodeHistoryWarnsIfTheDiskCannotBeRead() {
        History node = query -> Future.succeededFuture(History.Page.of(query, List.of(), Optional.empty()));
        FleetHistory history = FleetHistory.ofOnlyNode(
                LedgerHistory.NONE, new FleetHistory.Local(Optional.empty(), node, "recent events", Optional.of(DOWN)));

        History.Page page = history.read(History.Query.ofRun("feed", "run")).result();

        assertThat(page.outage().orElseThrow().warning()).startsWith("cannot read the stored runs");
    }
}
