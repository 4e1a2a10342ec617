package io.github.indexercoordinator.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.CoordinatorEvent.Run;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class LogPublisherTest {
    private final LoggerContext context = new LoggerContext();
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final Logger logger = context.getLogger("events");
    private final LogPublisher publisher = new LogPublisher(
            new EventJson("web1"),
            runId -> Optional.empty(),
            job -> Duration.ofSeconds(job.equals("price") ? 10 : 0),
            logger);

    @BeforeEach
    void collectLines() {
        lines.start();
        logger.addAppender(lines);
    }

    @Test
    void skipIsLoggedOnOneLineWithTheHolderAndRemainingLease() {
        ILoggingEvent line = log(SampleEvents.skipped());

        assertEquals("price skipped: held by web2 (trigger t-1)", line.getFormattedMessage());
        assertEquals(Level.INFO, line.getLevel());
        assertEquals(
                Map.of(
                        "indexer", "price",
                        "node", "web1",
                        "triggerId", "t-1",
                        "source", "redis",
                        "reason", "held",
                        "holder", "web2",
                        "remainingMs", "41500",
                        "store", "redis",
                        "intoRunMs", "18000"),
                fields(line));
    }

    @ParameterizedTest
    @CsvSource({
        "cli, started, succeeded",
        "exec php, locked through the local socket, unlocked",
        "exec (all jobs), locked by exec --all, exec --all succeeded"
    })
    void logDistinguishesJobRunsFromSocketLocksAndDeployments(String source, String start, String end) {
        Run run = new Run(
                "1",
                SampleEvents.TOKEN,
                1,
                Optional.empty(),
                source,
                List.of("price"),
                List.of("redis"),
                Optional.empty(),
                Optional.empty());
        Duration second = Duration.ofSeconds(1);

        publisher.publish(new LockWon("price", SampleEvents.AT, run, "trigger", second, Optional.empty()), false);
        publisher.publish(
                new Released(
                        "price",
                        SampleEvents.AT,
                        run,
                        RunOutcome.SUCCEEDED,
                        Optional.empty(),
                        List.of(),
                        Optional.empty(),
                        second,
                        second,
                        Optional.empty()),
                false);

        assertThat(lines.list)
                .map(line -> line.getFormattedMessage().replaceFirst(" (after|\\().*", ""))
                .containsExactly("price " + start, "price " + end);
    }

    @Test
    void logLineContainsTheRunId() {
        assertEquals("0123456789abcdef", fields(log(SampleEvents.won())).get("run"));
    }

    @Test
    void externalHolderIsLoggedAsForeign() {
        ILoggingEvent line = log(SampleEvents.skipped(Optional.empty(), "secret-of-a-script"));

        assertEquals("foreign", fields(line).get("holder"));
    }

    @ParameterizedTest
    @MethodSource("events")
    void noLogLineShowsAWholeOwnerToken(CoordinatorEvent event) {
        logger.setLevel(Level.DEBUG);

        ILoggingEvent line = log(event);
        String shown = line.getFormattedMessage() + fields(line);

        assertFalse(shown.contains(SampleEvents.TOKEN), shown);
        assertFalse(shown.contains("web2:7:fedcba9876543210"), shown);
    }

    static Stream<CoordinatorEvent> events() {
        return Stream.of(
                SampleEvents.won(),
                SampleEvents.skipped(),
                SampleEvents.released(),
                SampleEvents.lost(),
                SampleEvents.heartbeat());
    }

    @Test
    void controlCharactersInLogFieldsAreEscaped() {
        CoordinatorEvent hostile = new CoordinatorEvent.StoreDown(SampleEvents.AT, "redis", "a\nINFO faked=line");

        assertEquals("a\\u000aINFO faked=line", fields(log(hostile)).get("error"));
    }

    @ParameterizedTest
    @CsvSource({
        "schedule, 2027-01-01T02:10Z, WARN",
        "schedule, 2027-01-01T02:10:05Z, INFO",
        "cli, 2027-01-01T02:10:05Z, WARN"
    })
    void skipOfASubMinuteSlotDuringAnOutageIsNotAWarning(String source, String id, String level) {
        CoordinatorEvent skipped = new CoordinatorEvent.Skipped(
                "price",
                SampleEvents.AT,
                Optional.of(id),
                source,
                SkipReason.UNAVAILABLE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());

        assertEquals(Level.toLevel(level), log(skipped).getLevel());
    }

    @Test
    void lostLockIsLoggedAsAWarning() {
        assertEquals(Level.WARN, log(SampleEvents.lost()).getLevel());
    }

    @ParameterizedTest
    @CsvSource({"succeeded, INFO", "interrupted, INFO", "failed, WARN", "timed-out, WARN", "lock-lost, WARN"})
    void failedRunIsLoggedAsAWarning(String outcome, String level) {
        assertEquals(Level.toLevel(level), log(SampleEvents.released(outcome)).getLevel());
    }

    @ParameterizedTest
    @CsvSource({"price, , DUPLICATE, 10s", "price, t-1, DUPLICATE,", "price, , PAUSED,", "queued, , DUPLICATE,"})
    void minIntervalIsNamedIfItDroppedTheTrigger(
            String job, @Nullable String id, SkipReason reason, @Nullable String shown) {
        ILoggingEvent line = log(new CoordinatorEvent.Skipped(
                job,
                SampleEvents.AT,
                Optional.ofNullable(id),
                "redis",
                reason,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()));

        assertThat(fields(line).get("minInterval")).isEqualTo(shown);
        assertThat(line.getFormattedMessage().contains("minInterval of 10s")).isEqualTo(shown != null);
    }

    private ILoggingEvent log(CoordinatorEvent event) {
        publisher.publish(event, false);
        assertEquals(1, lines.list.size());
        return lines.list.get(0);
    }

    private static Map<String, Object> fields(ILoggingEvent line) {
        return line.getKeyValuePairs().stream().collect(Collectors.toMap(pair -> pair.key, pair -> pair.value));
    }
}
