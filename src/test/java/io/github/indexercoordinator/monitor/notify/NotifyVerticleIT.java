package io.github.indexercoordinator.monitor.notify;

import static io.github.indexercoordinator.monitor.notify.NotifierFixture.failing;
import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.e2e.Fleet;
import io.github.indexercoordinator.monitor.fleet.LocalProblems;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.members.Succession;
import io.github.indexercoordinator.monitor.poll.HealthFeed;
import io.github.indexercoordinator.monitor.rules.HealthReport;
import io.github.indexercoordinator.monitor.rules.Resolution;
import io.github.indexercoordinator.store.records.MemoryRecordStore;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.github.indexercoordinator.testing.LogCapture;
import io.github.indexercoordinator.testing.NotificationSink;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that health reports reach the configured webhooks, on a clock that the test advances. */
@Tag("gate")
final class NotifyVerticleIT {
    private static final Instant START = Instant.parse("2027-01-04T03:00:00Z");

    private final Vertx vertx = Vertx.vertx();
    private final Context context = vertx.getOrCreateContext();
    private final NotificationSink sink = new NotificationSink();
    private final AtomicReference<Instant> now = new AtomicReference<>(START);
    private final Feed health = new Feed();
    private final LiveConfiguration live = new LiveConfiguration(configuration("targets: []"));
    private final LocalProblems localProblems = new LocalProblems(live.redactor());
    private final NotifyVerticle verticle;

    NotifyVerticleIT() throws Exception {
        // The store's clock is fixed, so that the sender's record cannot expire during a slow delivery.
        SharedRecords records = new SharedRecords(List.of(new MemoryRecordStore(() -> START.toEpochMilli() * 1000)), 1);
        FailedRuns runs = new FailedRuns(live, records, run -> Optional.empty());
        verticle = new NotifyVerticle(live, health, localProblems, runs, now::get);
    }

    @AfterEach
    void close() {
        answer(vertx.close());
        sink.close();
    }

    @Test
    void openProblemGetsReminders() throws Exception {
        start("remind: 1h, targets: [{ webhook: 'SINK/hook' }]", failing("feed", 1));
        awaitMessages("/hook", 1);

        advanceUntil("a reminder arrives", 3600, () -> messages("/hook").size() >= 2);

        assertThat(messages("/hook")).startsWith("opened feed", "reminder feed");
    }

    @Test
    void reloadReplacesATarget() throws Exception {
        start("targets: [{ webhook: 'SINK/old' }]", failing("feed", 1));
        awaitMessages("/old", 1);

        live.replace(configuration("targets: [{ webhook: 'SINK/new' }]"));

        assertThat(awaitMessages("/new", 1)).containsExactly("opened feed");
    }

    @Test
    void reloadAddsTheFirstTarget() throws Exception {
        start("targets: []", failing("feed", 1));

        live.replace(configuration("targets: [{ webhook: 'SINK/hook' }]"));

        assertThat(awaitMessages("/hook", 1)).containsExactly("opened feed");
    }

    @Test
    void reloadRemovesTheLastTargetAndRestoresIt() throws Exception {
        String settings = "targets: [{ webhook: 'SINK/broken' }]";
        start(settings, failing("feed", 1));
        advanceUntil("the target fails", 1, () -> !deliveryProblems().isEmpty());

        live.replace(configuration("targets: []"));
        advanceUntil("the target is gone", 1, () -> deliveryProblems().isEmpty());

        live.replace(configuration(settings));
        advanceUntil("the target fails again", 1, () -> !deliveryProblems().isEmpty());
    }

    @Test
    void reloadChangesTheFilterOfATarget() throws Exception {
        start("targets: [{ webhook: 'SINK/hook', jobs: [feed] }]", failing("feed", 1), failing("backup", 1));
        assertThat(awaitMessages("/hook", 1)).containsExactly("opened feed");

        live.replace(configuration("targets: [{ webhook: 'SINK/hook' }]"));

        advanceUntil("the other job is notified", 1, () -> messages("/hook").contains("opened backup"));
    }

    @Test
    void reloadChangesTheReminderInterval() throws Exception {
        start("remind: 7d, targets: [{ webhook: 'SINK/hook' }]", failing("feed", 1));
        awaitMessages("/hook", 1);

        live.replace(configuration("remind: 1h, targets: [{ webhook: 'SINK/hook' }]"));
        now.updateAndGet(time -> time.plusSeconds(3600));

        advanceUntil("a reminder arrives", 10, () -> messages("/hook").contains("reminder feed"));
    }

    @ParameterizedTest
    @CsvSource({"spare, removed", "broken, recovered"})
    void deliveryFaultIsResolvedAsRemovedOnlyIfItsTargetWasRemoved(String keptTarget, String resolution)
            throws Exception {
        start(
                "targets: [{ webhook: 'SINK/hook' }, { webhook: 'SINK/broken' }, { webhook: 'SINK/spare' }]",
                failing("feed", 1).withSince(START));
        advanceUntil("the target fails", 1, () -> !deliveryProblems().isEmpty());
        List<Problem> problems = new ArrayList<>(health.report.problems());
        problems.add(deliveryProblems().get(0).withQuiet(false));
        health.report = report(List.copyOf(problems), List.of(), Succession.NONE);
        advanceUntil("the fault is notified", 1, () -> messages("/hook").contains("opened web1"));
        // A later message shows that the sender has recorded the earlier deliveries.
        problems.add(failing("backup", 1));
        health.report = report(problems, List.of(), Succession.NONE);
        advanceUntil("a later problem is notified", 1, () -> messages("/hook").contains("opened backup"));

        live.replace(configuration("targets: [{ webhook: 'SINK/hook' }, { webhook: 'SINK/" + keptTarget + "' }]"));
        health.report = report(List.of(), List.of(), Succession.NONE);

        assertThat(awaitResolution("web1")).isEqualTo(resolution);
        assertThat(awaitResolution("feed")).isEqualTo("recovered");
    }

    private String awaitResolution(String subject) throws Exception {
        String message = "resolved " + subject;
        advanceUntil(message + " arrives", 1, () -> messages("/hook").contains(message));
        return sink.requests("/hook")
                .get(messages("/hook").indexOf(message))
                .body()
                .getString("resolution");
    }

    @Test
    void failedDeliveryIsReportedAsANodeProblem() throws Exception {
        start("targets: [{ webhook: 'SINK/broken' }]", failing("feed", 1));

        advanceUntil("the node has a problem", 1, () -> !deliveryProblems().isEmpty());

        assertThat(deliveryProblems())
                .singleElement()
                .extracting(Problem::summary)
                .asString()
                .contains("web1", "HTTP status 500");
    }

    @Test
    void twoFiltersWithOneAddressBothApply() throws Exception {
        start(
                "targets: [{ webhook: 'SINK/hook', jobs: [feed] }, { webhook: 'SINK/hook', jobs: [backup] }]",
                failing("feed", 1),
                failing("backup", 1));

        assertThat(awaitMessages("/hook", 2)).containsExactlyInAnyOrder("opened feed", "opened backup");
    }

    @Test
    void eventThatIsNoLongerAProblemIsSent() throws Exception {
        start("targets: [{ webhook: 'SINK/hook' }]");
        Problem event = Problem.warning(ProblemKind.KILLED_CHILDREN, "feed", "feed left child processes.", "");

        health.report = report(List.of(), List.of(event.withSince(START)), Succession.NONE);

        assertThat(awaitMessages("/hook", 1)).startsWith("opened feed");
    }

    @Test
    void lastResultOfARemovedJobIsSentAtShutdown() throws Exception {
        start("targets: [{ webhook: 'SINK/hook' }]");
        Set<String> jobs = Set.of("feed");
        health.report =
                report(List.of(failing("feed", 1)), List.of(), new Succession(List.of("web2"), jobs, jobs, jobs, jobs));

        onContext(verticle::stop);

        eventually("the result arrives", () -> !messages("/hook").isEmpty());
        assertThat(messages("/hook")).containsExactly("opened feed");
    }

    @Test
    void collectedChatMessageIsSentAtShutdown() throws Exception {
        try (LogCapture log = new LogCapture(TargetNotifier.class)) {
            start("targets: [{ slack: 'SINK/chat' }]", failing("feed", 1));
            advanceUntil(
                    "the first failure is delivered",
                    1,
                    () -> !log.messages(Level.INFO).isEmpty());
        }
        health.report = report(List.of(failing("feed", 1), failing("backup", 1)), List.of(), Succession.NONE);
        health.listeners.forEach(listener -> listener.accept(health.report));
        onContext(Future::succeededFuture);

        onContext(verticle::stop);

        eventually("the second failure arrives", () -> sink.requests("/chat").size() == 2);
        assertThat(sink.requests("/chat").get(1).body().getString("text")).contains("backup failed");
    }

    /** The verticle is not deployed, because undeploying it could cut off a delivery on a busy machine. */
    private void start(String settings, Problem... problems) throws Exception {
        live.replace(configuration(settings));
        health.report = report(List.of(problems), List.of(), Succession.NONE);
        verticle.init(vertx, context);
        onContext(verticle::start);
    }

    private void onContext(Supplier<Future<?>> action) {
        Promise<Future<?>> called = Promise.promise();
        context.runOnContext(ready -> called.complete(action.get()));
        answer(answer(called.future()));
    }

    private Configuration configuration(String settings) throws Exception {
        return Fleet.configuration(
                "web1", "jobs: { feed: {}, backup: {} }\nnotify: { " + settings.replace("SINK", sink.url("")) + " }");
    }

    private void advanceUntil(String what, int stepSeconds, BooleanSupplier condition) throws Exception {
        eventually(what, () -> {
            now.updateAndGet(time -> time.plusSeconds(stepSeconds));
            health.listeners.forEach(listener -> listener.accept(health.report));
            return condition.getAsBoolean();
        });
    }

    @CanIgnoreReturnValue
    private List<String> awaitMessages(String path, int count) throws Exception {
        advanceUntil(
                "message " + count + " arrives at " + path,
                1,
                () -> messages(path).size() >= count);
        return messages(path);
    }

    private List<String> messages(String path) {
        return sink.requests(path).stream()
                .map(NotificationSink.Request::body)
                .map(body -> body.getString("status") + " "
                        + body.getJsonObject("problem").getString("subject"))
                .toList();
    }

    private List<Problem> deliveryProblems() {
        return localProblems
                .poll()
                .getOrDefault("notify-failed", Optional.empty())
                .orElseThrow();
    }

    private static HealthReport report(List<Problem> problems, List<Problem> occurrences, Succession succession) {
        return new HealthReport(
                START,
                problems,
                Set.of(),
                Set.of(),
                /* quorumLost= */ false,
                /* heartbeatSkipped= */ false,
                occurrences,
                ended -> Resolution.RECOVERED,
                ended -> Optional.empty(),
                succession);
    }

    private static final class Feed implements HealthFeed {
        final List<Consumer<HealthReport>> listeners = new CopyOnWriteArrayList<>();
        volatile HealthReport report = report(List.of(), List.of(), Succession.NONE);

        @Override
        public Optional<HealthReport> latest() {
            return Optional.of(report);
        }

        @Override
        public Runnable subscribe(Consumer<HealthReport> listener) {
            listeners.add(listener);
            return () -> listeners.remove(listener);
        }
    }
}
