package io.github.indexercoordinator.monitor.notify;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.Silences;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.github.indexercoordinator.testing.ForgetfulRecordStore;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the notifications for store outages of 30 seconds or more. Normally, each store's outage is opened once and
 * resolved once. A follower is a node that is not the elected sender.
 */
@Tag("gate")
final class LastingOutageTest extends OutageFixture {
    @ParameterizedTest
    @CsvSource({
        "REDIS, redis, 31",
        "REDIS, redis, 90",
        "BOTH, mysql, 31",
        "BOTH, redis, 90",
        "BOTH, redis mysql, 31",
        "BOTH, redis mysql, 90",
        "REQUIRED_MYSQL, mysql, 60",
        "REDLOCK, redis-1, 60",
        "REDLOCK, redis-1 redis-2, 90"
    })
    void outageIsOpenedAndResolvedOnce(Setup setup, String down, int seconds) throws Exception {
        start(setup);
        outage(down, seconds);
        assertSent(down, "opened");
        pass(120);

        assertSent(down, "opened", "resolved");
        assertThat(mails).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void senderThatReconnectsLastStillResolvesTheOutage(boolean storeIsEmpty) throws Exception {
        start(Setup.REDIS);
        for (Node node : nodes) {
            node.lose("redis");
            pass(1);
        }
        pass(80);
        if (storeIsEmpty) {
            stores.values().forEach(ForgetfulRecordStore::forget);
        }
        for (int i = 4; i >= 0; i--) {
            nodes.get(i).regain("redis");
            pass(2);
        }
        pass(120);

        assertSent("redis", "opened", "resolved");
    }

    @Test
    void earlierProblemIsResolvedAlthoughTheStoreReturnsEmpty() throws Exception {
        start(Setup.REDIS);
        nodes.remove(4);
        pass(60);
        stop("redis");
        pass(60);
        stores.values().forEach(ForgetfulRecordStore::forget);
        nodes.get(1).regain("redis");
        pass(5);
        restore("redis");
        startNode("web5");
        pass(120);

        assertThat(openAtReceiver()).isEmpty();
        assertThat(hooks).hasSize(4);
    }

    @ParameterizedTest
    @CsvSource({"redis, mysql", "mysql, redis"})
    void storesThatFailAndReturnSecondsApartShareTheirMails(String first, String second) throws Exception {
        start(Setup.BOTH);
        stop(first);
        pass(6);
        stop(second);
        pass(70);
        restore(first);
        pass(12);
        restore(second);
        pass(120);

        assertSent("redis mysql", "opened", "resolved");
    }

    @ParameterizedTest
    @CsvSource({"redis, mysql", "mysql, redis"})
    void outageOfAStoreThatReturnsMinutesLaterIsNotOpenedAgain(String first, String second) throws Exception {
        start(Setup.BOTH);
        stop("redis mysql");
        pass(60);
        restore(first);
        pass(180);
        assertThat(openAtReceiver()).map(Problem.Key::subject).containsExactly(second);
        restore(second);
        pass(60);

        assertThat(outages(mails)).containsExactly("opened mysql redis", "resolved " + first, "resolved " + second);
        assertThat(hooks).hasSize(4);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 25})
    void outageOfARedlockServerThatReturnsFirstIsResolvedOnce(int secondsApart) throws Exception {
        start(Setup.REDLOCK);
        stop("redis-1 redis-2 redis-3");
        pass(40);
        for (String store : stores.keySet()) {
            restore(store);
            pass(secondsApart);
        }
        pass(120);

        assertSent("redis-1 redis-2 redis-3", "opened", "resolved");
    }

    @Test
    void outageThatEndsWhileHeldForTheOtherStoreIsStillSent() throws Exception {
        start(Setup.BOTH);
        stop("redis");
        pass(20);
        outage("mysql", 13);
        restore("redis");
        pass(120);

        assertSent("redis", "opened", "resolved");
    }

    @ParameterizedTest
    @CsvSource({"REDIS, redis, 0", "BOTH, redis mysql, 0", "BOTH, mysql, 25"})
    void outageWhoseSenderDiedIsSentOnceAsEnded(Setup setup, String down, int deathAt) throws Exception {
        start(setup);
        stop(down);
        pass(deathAt);
        nodes.remove(0);
        pass(38 - deathAt);
        restore(down);
        startNode("web1");
        pass(120);

        assertSent(down, "resolved");
        assertThat(RecordingNotifier.TEXT.forMail(mails.get(0))).contains("is restored after", "Since: ");
    }

    @Test
    void outageWhoseSenderDiedAfterItsMessageIsResolvedOnce() throws Exception {
        start(Setup.REDIS);
        stop("redis");
        pass(40);
        nodes.remove(0);
        pass(20);
        restore("redis");
        pass(120);

        assertSent("redis", "opened", "resolved");
    }

    @ParameterizedTest
    @CsvSource({"REDIS, redis", "BOTH, redis mysql", "BOTH, mysql"})
    void outageDuringWhichTheRelayWasDownIsSentOnceAsEnded(Setup setup, String down) throws Exception {
        start(setup);
        relayDown = true;
        outage(down, 60);
        pass(40);
        relayDown = false;
        pass(200);

        assertSent(down, "resolved");
    }

    @Test
    void relayFailureDuringAStoreOutageLeavesNoDeliveryFault() throws Exception {
        start(Setup.REDIS);
        relayDown = true;
        outage("redis", 60);
        pass(10);
        relayDown = false;
        pass(120);

        assertSent("redis", "resolved");
        assertThat(nodes).flatMap(Node::deliveryFaults).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"REDIS, redis", "BOTH, redis mysql", "REDLOCK, redis-1 redis-2"})
    void followersReportAnOutageWithinTwoMinutesAndOneNodeResolvesIt(Setup setup, String down) throws Exception {
        start(setup);
        nodes.remove(0);
        stop(down);
        pass(105);
        assertThat(openAtReceiver()).map(Problem.Key::subject).containsExactlyInAnyOrder(down.split(" "));
        pass(60);
        mails.clear();
        hooks.clear();
        restore(down);
        startNode("web1");
        pass(120);

        assertSent(down, "resolved");
    }

    @Test
    void followersReportAnOutageDespiteABriefRecovery() throws Exception {
        start(Setup.REDIS);
        nodes.remove(0);
        outage("redis", 55);
        pass(3);
        outage("redis", 55);

        assertThat(outages(hooks)).contains("opened redis");
    }

    @Test
    void followersWaitFromTheStartOfTheFirstOfTwoOutages() throws Exception {
        start(Setup.BOTH);
        nodes.remove(0);
        stop("redis");
        pass(20);
        stop("mysql");
        pass(90);

        assertThat(outages(hooks)).contains("opened redis");
    }

    @Test
    void followersWaitAgainInTheNextOutage() throws Exception {
        start(Setup.REDIS);
        outage("redis", 60);
        pass(60);
        outage("redis", 60);
        pass(120);

        assertSent("redis", "opened", "resolved", "opened", "resolved");
    }

    @ParameterizedTest
    @CsvSource({"55, opened resolved", "5, opened opened resolved"})
    void nodeThatStartsDuringTheOutageAddsAMessageOnlyAfterWaiting(int startAt, String statuses) throws Exception {
        start(Setup.REDIS);
        stop("redis");
        pass(startAt);
        startNode("web6");
        pass(90 - startAt);
        restore("redis");
        pass(120);

        assertSent("redis", statuses.split(" "));
    }

    @Test
    void lastingOutageIsReportedByANodeThatStartedDuringIt() throws Exception {
        start(Setup.REDIS);
        nodes.clear();
        stop("redis");
        startNode("web1");
        pass(105);

        assertSent("redis", "opened");
    }

    @ParameterizedTest
    @CsvSource({"0, 60", "0, 200", "3, 200"})
    void isolatedNodeReportsItsOutageAndNoProblemStaysOpen(int index, int seconds) throws Exception {
        start(Setup.REDIS);
        nodes.get(index).lose("redis");
        pass(Math.min(seconds, 105));
        assertSent("redis", "opened");
        pass(seconds - 105);
        restore("redis");
        pass(120);

        assertSent("redis", "opened", "resolved");
        assertThat(openAtReceiver()).isEmpty();
    }

    @Test
    void followerThatWasReportedAsGoneSendsNoOutageMessage() throws Exception {
        start(Setup.REDIS);
        nodes.get(3).lose("redis");
        pass(70);
        restore("redis");
        pass(120);

        assertThat(hooks).flatMap(Notification::problems).map(Problem::kind).containsExactly("node-gone", "node-gone");
    }

    @Test
    void followerThatWasNotReportedAsGoneSendsItsOutageAsEnded() throws Exception {
        settings = "minNodes: 2";
        start(Setup.REDIS);
        nodes.get(3).lose("redis");
        pass(70);
        restore("redis");
        pass(120);

        assertSent("redis", "resolved");
    }

    @Test
    void followerThatReportsAnOutageLateAlsoSendsItsResolution() throws Exception {
        start(Setup.REDIS);
        stop("redis");
        pass(60);
        nodes.subList(0, 4).forEach(node -> node.regain("redis"));
        pass(90);
        restore("redis");
        pass(120);

        assertSent("redis", "opened", "resolved", "opened", "resolved");
    }

    @Test
    void rollingRestartDuringAnOutageOfOneStoreAddsNoMessage() throws Exception {
        start(Setup.BOTH);
        stop("mysql");
        pass(40);
        for (int i = 1; i <= 5; i++) {
            nodes.get(0).stop();
            pass(3);
            startNode("web" + i);
            pass(7);
        }
        restore("mysql");
        pass(120);

        assertSent("mysql", "opened", "resolved");
    }

    @Test
    void senderSendsAReminderDuringAnOutage() throws Exception {
        remind = Duration.ofMinutes(1);
        start(Setup.REDIS);
        outage("redis", 95);
        pass(60);

        assertSent("redis", "opened", "reminder", "resolved");
    }

    @ParameterizedTest
    @CsvSource({"mysql, 0", "redis mysql, 2"})
    void criticalTargetReceivesOnlyAnOutageThatStopsJobs(String down, int count) throws Exception {
        wanted = problem -> problem.severity() == Problem.Severity.CRITICAL;
        start(Setup.BOTH);
        outage(down, 60);
        pass(120);

        assertThat(mails).hasSize(count);
        assertThat(openAtReceiver()).isEmpty();
    }

    @Test
    void silencedOutageIsNotSentAfterItEnds() throws Exception {
        start(Setup.BOTH);
        stop("mysql");
        pass(20);
        Silences silences = new Silences(new SharedRecords(List.copyOf(stores.values()), 1));
        answer(silences.set("mysql", new Silences.Order(Duration.ofSeconds(50), "ops", ""), clock.instant()));
        pass(40);
        restore("mysql");
        pass(120);

        assertThat(hooks).isEmpty();
    }
}
