package io.github.indexercoordinator.monitor.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.monitor.fleet.Problem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests store outages of under 30 seconds. Such an outage causes no notification, unless it recurs.
 */
@Tag("gate")
final class ShortOutageTest extends OutageFixture {
    @ParameterizedTest
    @CsvSource({
        "REDIS, redis, 10",
        "REDIS, redis, 29",
        "BOTH, redis, 10",
        "BOTH, mysql, 26",
        "BOTH, redis mysql, 15",
        "REQUIRED_MYSQL, mysql, 15",
        "REDLOCK, redis-1 redis-2, 15"
    })
    void shortOutageIsListedButNotSent(Setup setup, String down, int seconds) throws Exception {
        start(setup);
        stop(down);
        pass(4);
        assertThat(nodes.get(0).report().problems()).isNotEmpty().noneMatch(Problem::quiet);
        pass(seconds - 4);
        restore(down);
        pass(120);

        assertThat(mails).isEmpty();
        assertThat(hooks).isEmpty();
    }

    @Test
    void nodesThatReconnectToTheStoresInDifferentOrdersSendNothing() throws Exception {
        start(Setup.BOTH);
        stop("redis mysql");
        pass(15);
        nodes.get(1).regain("redis");
        nodes.get(2).regain("mysql");
        pass(1);
        nodes.get(0).regain("redis mysql");
        pass(3);
        restore("redis mysql");
        pass(120);

        assertThat(hooks).isEmpty();
    }

    @Test
    void restartOfTheRemainingStoreAddsNoMessage() throws Exception {
        start(Setup.BOTH);
        stop("redis");
        pass(200);
        outage("mysql", 12);
        pass(60);
        restore("redis");
        pass(60);

        assertSent("redis", "opened", "resolved");
    }

    @ParameterizedTest
    @CsvSource({"REDIS, redis, 3", "REDIS, redis, 6", "BOTH, mysql, 3", "BOTH, redis mysql, 4"})
    void threeOrMoreOutagesWithinTenMinutesAreSentOnce(Setup setup, String down, int count) throws Exception {
        start(setup);
        for (int i = 0; i < count; i++) {
            assertThat(hooks.isEmpty()).isEqualTo(i < 3);
            outage(down, 10);
            pass(70);
        }

        assertSent(down, "opened", "resolved");
        assertThat(mails.get(0).problems().get(0).summary()).contains("3 outages within 10 min");
    }

    @Test
    void threeOutagesInMoreThanTenMinutesAreNotSent() throws Exception {
        start(Setup.REDIS);
        for (int i = 0; i < 3; i++) {
            outage("redis", 10);
            pass(300);
        }

        assertThat(hooks).isEmpty();
    }

    @Test
    void outageOfAFlappingStoreEventuallyStaysOpen() throws Exception {
        start(Setup.REDIS);
        for (int i = 0; i < 20; i++) {
            outage("redis", 10);
            pass(110);
        }

        assertSent("redis", "opened", "resolved", "opened", "resolved", "opened");
    }

    @Test
    void lastingOutageIsSentSoonAfterRepeatedShortOutages() throws Exception {
        start(Setup.REDIS);
        for (int i = 0; i < 3; i++) {
            outage("redis", 10);
            pass(30);
        }
        stop("redis");
        pass(32);

        assertSent("redis", "opened", "resolved", "opened");
    }
}
