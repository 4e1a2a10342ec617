package io.github.indexercoordinator.monitor.history;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.TestLinks.closedWith;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Configuration.OutputSettings;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventPublisher;
import io.github.indexercoordinator.event.FanOutPublisher;
import io.github.indexercoordinator.event.RecentEvents;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.indexer.OutputChunk;
import io.github.indexercoordinator.indexer.OutputPart;
import io.github.indexercoordinator.indexer.RunOutputs;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.monitor.history.disk.DiskHistory;
import io.github.indexercoordinator.monitor.history.disk.RunRecorder;
import io.github.indexercoordinator.monitor.history.redis.OutputRelay;
import io.github.indexercoordinator.monitor.history.redis.RedisHistory;
import io.github.indexercoordinator.monitor.history.redis.RedisOutputs;
import io.github.indexercoordinator.monitor.history.redis.RelayResponder;
import io.github.indexercoordinator.node.http.HistoryRoutes;
import io.github.indexercoordinator.node.http.HttpVerticle;
import io.github.indexercoordinator.node.http.RunRoutes;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.LinkListener;
import io.github.indexercoordinator.store.link.RedisAddress;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.link.RedisSubscription;
import io.github.indexercoordinator.store.redis.DatabaseTag;
import io.github.indexercoordinator.store.redis.EventNames;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.RespConnection;
import io.github.indexercoordinator.testing.TestKeys;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/**
 * Tests the contract of {@code History} against each source. All sources describe the same three runs, except that the
 * ledgers keep only the last run of each job.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class HistoryContractIT {
    private static final Instant START = Instant.parse("2020-11-30T16:00:00Z");
    private static final SampleRun FIRST = SampleRun.succeeded("price", 1, START);
    private static final SampleRun OTHER = SampleRun.succeeded("stock", 2, START.plusSeconds(10));
    private static final SampleRun LAST = SampleRun.failed("price", 3, START.plusSeconds(20));
    private static final EventNames NAMES = new EventNames("indexer:events", "indexer:history", new DatabaseTag(0));
    private static final String TOKEN = "not-a-secret";

    private final Vertx vertx = Vertx.vertx();
    private final RedisProcess redis = new RedisProcess();
    private final Map<Source, History> sources = new EnumMap<>(Source.class);
    private volatile Instant now = START;

    enum Source {
        MEMORY,
        DISK,
        REDIS,
        NODE_API,
        RELAY,
        LEDGERS,
        FLEET
    }

    @BeforeAll
    void fill(@TempDir Path folder) throws Exception {
        redis.start();
        // Denies INFO. Otherwise the server would count as restarted, because the entries are older than it is.
        redis.command("ACL", "SETUSER", "default", "-info");
        RedisAddress address = RedisAddress.of(redis.uri(), Duration.ofSeconds(20), "history");
        RedisLink link =
                closedWith(vertx, new RedisLink(vertx, address, new Random(1), LinkListener.NONE), RedisLink::close);
        RecentEvents recent = new RecentEvents(SampleRun.JSON, () -> now);
        RunRecorder recorder = new RunRecorder(
                folder.resolve("web1"), OutputSettings.DEFAULT, SampleRun.JSON, () -> now, (at, size) -> {});
        RunOutputs outputs = new RunOutputs(() -> Duration.ZERO, recorder, OutputSettings.DEFAULT);
        EventPublisher keeper = new RedisOutputs(link::send, NAMES).keeper(outputs::of, SampleRun.JSON);
        EventPublisher publisher = new FanOutPublisher(List.of(recent, recorder, keeper));
        for (SampleRun run : List.of(FIRST, OTHER, LAST)) {
            publish(run.won(), publisher);
            List.of("one", "twö\t€", "run " + run.number()).forEach(outputs.begin(run.id()));
            outputs.close(run.id());
            publish(run.released(), publisher);
        }
        recorder.flush().join();
        History memory = new MemoryHistory("web1", recent, outputs);
        History disk = new DiskHistory(
                vertx, folder.resolve("web1"), "web1", OutputSettings.DEFAULT, () -> now, Optional.empty());
        History stored = new RedisHistory(
                link::send,
                NAMES,
                new Configuration.HistorySettings(NAMES.stream(), 1000, Duration.ofDays(36_500)),
                Optional.empty());
        FleetHistory.Local local = new FleetHistory.Local(Optional.of("web1"), memory, "memory", Optional.of(disk));
        FleetHistory fleet = new FleetHistory(List.of(stored), Optional.empty(), ledgers(), local);
        sources.put(Source.MEMORY, memory);
        sources.put(Source.DISK, disk);
        sources.put(Source.REDIS, stored);
        sources.put(Source.NODE_API, api(fleet));
        sources.put(Source.RELAY, relay(address, link, FleetHistory.of(local)));
        sources.put(Source.LEDGERS, ledgers());
        sources.put(Source.FLEET, fleet);
        eventually(
                "Redis has the failure's output",
                () -> answer(stored.tail(LAST.reference(), 0).map(true).otherwise(false)));
    }

    private void publish(CoordinatorEvent event, EventPublisher publisher) throws IOException {
        now = event.at();
        publisher.publish(event, false);
        try (RespConnection connection = new RespConnection(redis.port())) {
            String json = SampleRun.JSON.write(event).encode();
            assertThat(connection.command("XADD", NAMES.stream(), now.toEpochMilli() + "-0", "event", json))
                    .isNotNull();
        }
    }

    private static LedgerHistory ledgers() {
        Map<String, LockStatus> locks = Map.of("price", lock(LAST), "stock", lock(OTHER));
        return new LedgerHistory(
                jobs -> Future.succeededFuture(
                        jobs.stream().filter(locks::containsKey).collect(Collectors.toMap(job -> job, locks::get))),
                locks::keySet);
    }

    private static LockStatus lock(SampleRun run) {
        long start = run.start().toEpochMilli();
        RunInfo info = new RunInfo(
                "web1",
                "t",
                "http",
                "",
                RunInfo.Reason.TRIGGER,
                1,
                "",
                "",
                start,
                RunOutcome.NONE,
                "",
                0,
                RunInfo.Failures.NONE);
        LastRun last = new LastRun(run.number(), "web1:1:" + run.id(), 1, info)
                .ended(RunOutcome.of(run.outcome()), "", start + 1000);
        return new LockStatus(run.job(), Ledger.NONE.ended(last, true), 0, Map.of(), Map.of(), Map.of());
    }

    private History api(FleetHistory history) {
        HttpVerticle node = new HttpVerticle(
                new Configuration.HttpSettings("127.0.0.1", 0, Secret.NONE, ""),
                new Secret(TOKEN),
                TestKeys.inMemory(),
                Duration.ofSeconds(20),
                List.of(
                        new HistoryRoutes(history, InstantSource.system()),
                        new RunRoutes(history, InstantSource.system())));
        answer(vertx.deployVerticle(node));
        HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        return new NodeApiHistory(path -> Future.fromCompletionStage(client.sendAsync(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.port() + path))
                                .header("Authorization", "Bearer " + TOKEN)
                                .build(),
                        HttpResponse.BodyHandlers.ofString()))
                .compose(response -> response.statusCode() == 404
                        ? Future.failedFuture(MissingOutput.gone(new JsonObject(response.body()).getString("detail")))
                        : Future.succeededFuture(new JsonObject(response.body()))));
    }

    private History relay(RedisAddress address, RedisLink link, History own) {
        RelayResponder responder = new RelayResponder("web1", own, List.of(link), NAMES);
        Promise<Void> subscribed = Promise.promise();
        RedisSubscription.Listener listener = new RedisSubscription.Listener() {
            @Override
            public void confirmed() {
                subscribed.tryComplete();
            }

            @Override
            public void lost(LinkFailure cause) {}

            @Override
            public void message(String channel, Buffer payload) {
                responder.received(new JsonObject(payload));
            }

            @Override
            public void oversized(String channel, int bytes) {}
        };
        closedWith(
                vertx,
                new RedisSubscription(
                        vertx,
                        address,
                        new Random(1),
                        List.of(new RedisSubscription.Channel(
                                NAMES.channelPattern(), true, Limits.MESSAGE_BYTES, listener))),
                RedisSubscription::close);
        answer(subscribed.future());
        return new OutputRelay(vertx, List.of(link), NAMES, Duration.ofSeconds(5));
    }

    @AfterAll
    void stop() {
        answer(vertx.close());
        redis.close();
    }

    private History history(Source source) {
        return requireNonNull(sources.get(source));
    }

    private List<String> read(Source source, History.Query query) {
        return describe(answer(history(source).read(query)));
    }

    private static List<String> describe(History.Page page) {
        return page.events().stream()
                .map(event -> event.name() + " " + Integer.parseInt(event.json().getString("runId"), 16))
                .toList();
    }

    private static History.Query query(Optional<String> job, Instant since, int limit) {
        return new History.Query(job, since, limit, /* skips= */ false);
    }

    @ParameterizedTest
    @EnumSource(Source.class)
    void oneRunIsReturnedAsTypedEventsNewestFirst(Source source) {
        History.Page page = answer(history(source).read(History.Query.ofRun("price", LAST.id())));

        assertThat(describe(page)).containsExactly("released 3", "lock-won 3");
        assertThat(RunHistory.of(page.published())).singleElement().satisfies(run -> {
            assertThat(run.reference()).isEqualTo(LAST.reference());
            assertThat(run.end().orElseThrow().failed()).isTrue();
        });
    }

    @ParameterizedTest
    @EnumSource(value = Source.class, mode = Mode.EXCLUDE, names = "RELAY")
    void eventsAreSelectedByJobAndTime(Source source) {
        assertThat(read(source, query(Optional.of("stock"), Instant.EPOCH, 10)))
                .containsExactly("released 2", "lock-won 2");
        assertThat(read(source, query(Optional.empty(), OTHER.released().at(), 10)))
                .containsExactly("released 3", "lock-won 3", "released 2");
        assertThat(read(source, query(Optional.of("../price"), Instant.EPOCH, 10)))
                .isEmpty();
        assertThat(read(source, History.Query.ofRun("stock", LAST.id()))).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(value = Source.class, mode = Mode.EXCLUDE, names = "RELAY")
    void pagingReturnsEachEventExactlyOnce(Source source) {
        History.Query one = query(Optional.empty(), Instant.EPOCH, 1);
        History.Page page = answer(history(source).read(one));
        List<String> paged = new ArrayList<>(describe(page));
        while (page.next().isPresent()) {
            page = answer(history(source).read(one.olderThan(page.next().get())));
            paged.addAll(describe(page));
        }

        assertThat(paged)
                .hasSize(source == Source.LEDGERS ? 4 : 6)
                .isEqualTo(read(source, query(Optional.empty(), Instant.EPOCH, 100)));
    }

    @ParameterizedTest
    @EnumSource(Source.class)
    void onlyAHistoryOfAllNodesIsComplete(Source source) {
        History.Page page = answer(history(source).read(query(Optional.of("price"), START.plusMillis(1), 10)));

        assertThat(page.complete())
                .isEqualTo(Set.of(Source.REDIS, Source.NODE_API, Source.FLEET).contains(source));
    }

    @ParameterizedTest
    @EnumSource(value = Source.class, mode = Mode.EXCLUDE, names = "LEDGERS")
    void historySourceReturnsTheTailOfARunsOutput(Source source) {
        OutputPart tail = answer(history(source).tail(LAST.reference(), 0));

        assertThat(tail.text()).isEqualTo("one\ntwö\t€\nrun 3\n");
        assertThat(List.of(tail.from(), tail.next())).containsExactly(0L, 3L);
    }

    @ParameterizedTest
    @EnumSource(
            value = Source.class,
            mode = Mode.EXCLUDE,
            names = {"LEDGERS", "REDIS"})
    void historySourceReturnsTheFullOutputAndTheLinesAfterAnOffset(Source source) {
        assertThat(answer(history(source).chunk(FIRST.reference(), 0)))
                .isEqualTo(new OutputChunk("web1", "one\ntwö\t€\nrun 1\n", Optional.empty(), Optional.empty()));
        assertThat(answer(history(source).tail(FIRST.reference(), 2)).text()).isEqualTo("run 1\n");
    }

    @ParameterizedTest
    @EnumSource(Source.class)
    void requestForUnknownOutputFails(Source source) {
        RunReference unknown = RunReference.of("price", "../price/newest-run").on("web1");

        assertThatThrownBy(() -> answer(history(source).tail(unknown, 0))).isInstanceOf(MissingOutput.class);
        assertThatThrownBy(() -> answer(history(source).chunk(unknown, 0))).isInstanceOf(MissingOutput.class);
    }
}
