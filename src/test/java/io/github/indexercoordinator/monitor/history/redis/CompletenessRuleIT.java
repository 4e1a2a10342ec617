package io.github.indexercoordinator.monitor.history.redis;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.TestLinks.closedWith;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.event.EventId;
import io.github.indexercoordinator.event.EventJournal;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.store.link.LinkListener;
import io.github.indexercoordinator.store.link.RedisAddress;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.redis.DatabaseTag;
import io.github.indexercoordinator.store.redis.EventNames;
import io.github.indexercoordinator.testing.DocumentedRedisAcl;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the Redis history and the event journal agree on whether events may have been lost. The client has the ACL
 * from the manual.
 */
final class CompletenessRuleIT {
    private static final EventNames NAMES = new EventNames("indexer:events", "indexer:history", new DatabaseTag(0));
    private static final int MAX_LENGTH = 10;

    @AutoClose
    private final RedisProcess server = new RedisProcess();

    private final Vertx vertx = Vertx.vertx();
    private final RedisLink link;

    CompletenessRuleIT() throws Exception {
        link = connect(server.start());
    }

    @AfterEach
    void stop() {
        answer(vertx.close());
    }

    @Test
    void historyOfANewFleetIsCompleteForAnyPeriod() throws Exception {
        LossReporter web1 = join("web1");
        EventId position = position(link);
        append(NAMES.stream(), "*");
        answer(web1.leave());
        join("web1");

        assertThat(page(link, Instant.now().minus(Duration.ofDays(30))).warning(Instant::toString))
                .isEmpty();
        assertThat(read(link, position).hasGap()).isFalse();
        assertThat(server.command("ACL", "LOG")).isEqualTo("[]");
    }

    @Test
    void historyOfANewFleetThatStartsBeforeRedisIsComplete() {
        LossReporter web1 = new LossReporter(link, "web1", NAMES, Optional::empty, MAX_LENGTH);
        web1.observeDown();
        answer(web1.flush());
        web1.observeUp();
        answer(web1.flush());

        assertThat(page(link, Instant.EPOCH).complete()).isTrue();
    }

    @Test
    void outageCausesOneHistoryGapAndLaterPeriodsAreComplete() throws Exception {
        LossReporter web1 = join("web1");
        EventId position = position(link);
        web1.observeDown();
        web1.observeUp();
        answer(web1.flush());

        assertOneGap(link, position);
    }

    @Test
    @Tag("gate")
    void nodeWhoseHeartbeatsStopCausesAHistoryGap() throws Exception {
        join("web1");
        EventId position = position(link);
        long silence = Membership.GONE_AFTER.toMillis();
        server.command("HSET", NAMES.completeness(), "node:web2", System.currentTimeMillis() - silence + 2000 + " id");

        eventually("web2 counts as lost", () -> read(link, position).hasGap());

        assertOneGap(link, position);
        assertThat(server.command("HKEYS", NAMES.completeness()))
                .contains("web1")
                .doesNotContain("web2");
    }

    @Test
    void failoverCausesAHistoryGapWithoutAnyReport() throws Exception {
        try (RedisProcess replica = new RedisProcess().start()) {
            join("web1");
            EventId position = position(link);
            replica.follow(server);
            replica.command("REPLICAOF", "NO", "ONE");

            assertOneGap(connect(replica), position);
        }
    }

    @Test
    void flushUnderARunningNodeCausesAHistoryGap() throws Exception {
        LossReporter web1 = join("web1");
        EventId position = position(link);
        server.command("FLUSHALL");
        answer(web1.leave());

        assertOneGap(link, position);
    }

    @Test
    void runOnDiskDistinguishesAnEmptiedServerFromANewServer() throws Exception {
        LossReporter web1 = join("web1");
        answer(web1.reportEarlierRun(Instant.now().minus(Duration.ofHours(1))));

        assertThat(page(link, Instant.EPOCH).complete()).isFalse();
    }

    @Test
    void theHistoryOfAnEarlierReleaseIsCompleteOnlySinceItsOldestEntry() throws Exception {
        server.command("ACL", "SETUSER", "coordinator", "-info");
        append(NAMES.stream(), "1000-0");
        join("web1");

        assertThat(page(link, Instant.ofEpochMilli(500)).completeSince()).contains(Instant.ofEpochMilli(1001));
        assertThat(page(link, Instant.ofEpochMilli(1001)).complete()).isTrue();
    }

    @Test
    void deletedEventOrSkipStreamCausesAHistoryGap() throws Exception {
        join("web1");
        for (String stream : List.of(NAMES.stream(), NAMES.skips())) {
            EventId position = position(link);
            append(stream, "*");
            assertThat(read(link, position).hasGap()).isFalse();
            server.command("DEL", stream);

            assertOneGap(link, position);
        }
    }

    @Test
    void streamDeletedInTheMillisecondOfTheLastReadCausesAHistoryGap() throws Exception {
        join("web1");
        // The server's clock cannot be stopped, so only some rounds fall within one millisecond.
        for (int round = 0; round < 100; round++) {
            append(NAMES.stream(), "*");
            EventId position = position(link);
            server.command("DEL", NAMES.stream());

            assertOneGap(link, position);
        }
    }

    @Test
    void streamThatFillsUpBetweenReadsCausesAHistoryGap() throws Exception {
        join("web1");
        EventId position = position(link);
        for (int i = 0; i < MAX_LENGTH; i++) {
            append(NAMES.skips(), "*");
        }

        assertOneGap(link, position);
    }

    private static void assertOneGap(RedisLink redis, EventId position) throws Exception {
        assertThat(read(redis, position).hasGap()).isTrue();
        History.Page page = page(redis, Instant.ofEpochMilli(position.epochMillis()));
        assertThat(page.complete()).isFalse();

        Instant completeSince = page.completeSince().orElseThrow();
        eventually("the loss is in the past", () -> Instant.now().isAfter(completeSince.plusMillis(1)));
        assertThat(read(redis, read(redis, position).end()).hasGap()).isFalse();
        assertThat(page(redis, completeSince).complete()).isTrue();
    }

    private RedisLink connect(RedisProcess redis) throws IOException {
        redis.command(DocumentedRedisAcl.read());
        String uri = redis.uri().replace("//", "//coordinator:pw@");
        RedisAddress address = RedisAddress.of(uri, Duration.ofSeconds(20), "history");
        return closedWith(vertx, new RedisLink(vertx, address, new Random(1), LinkListener.NONE), RedisLink::close);
    }

    @CanIgnoreReturnValue
    private LossReporter join(String node) {
        LossReporter reporter = new LossReporter(link, node, NAMES, Optional::empty, MAX_LENGTH);
        answer(reporter.flush());
        return reporter;
    }

    private void append(String stream, String id) throws IOException {
        server.command("XADD", stream, id, "event", "{\"event\":\"released\",\"indexer\":\"price\"}");
    }

    private static EventId position(RedisLink redis) {
        return answer(journal(redis).readAfter(Optional.empty())).end();
    }

    private static EventJournal.Batch read(RedisLink redis, EventId position) {
        return answer(journal(redis).readAfter(Optional.of(position)));
    }

    private static EventJournal journal(RedisLink redis) {
        return new RedisJournal(redis, NAMES, Optional::empty, MAX_LENGTH);
    }

    private static History.Page page(RedisLink redis, Instant since) {
        Configuration.HistorySettings retention =
                new Configuration.HistorySettings(NAMES.stream(), MAX_LENGTH, Duration.ofDays(7));
        return answer(new RedisHistory(redis::send, NAMES, retention, Optional.empty())
                .read(new History.Query(Optional.empty(), since, 100, /* skips= */ true)));
    }
}
