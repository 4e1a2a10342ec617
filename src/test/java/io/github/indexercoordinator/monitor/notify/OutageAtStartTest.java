package io.github.indexercoordinator.monitor.notify;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests nodes that have never reached a store. */
@Tag("gate")
final class OutageAtStartTest extends OutageFixture {
    private static final String LOADING = "LOADING Redis is loading the dataset in memory";

    @ParameterizedTest
    @CsvSource({"REDIS, redis", "MYSQL, mysql", "BOTH, redis mysql", "REDLOCK, redis-1 redis-2"})
    void nodeReportsWithinAMinute(Setup setup, String down) throws Exception {
        use(setup);
        stop(down);
        startNode("web1");
        pass(45);
        assertSent(down, "opened");
        restore(down);
        pass(60);

        assertSent(down, "opened", "resolved");
    }

    @ParameterizedTest
    @CsvSource({"0, connection refused, 95", "600, connection refused, 35", "600, " + LOADING + ", 95"})
    void storeThatStartsBesideTheNodesCausesNoMessage(int uptime, String error, int seconds) throws Exception {
        use(Setup.REDIS);
        stop("redis");
        boot();
        pass(uptime);
        startNodes();
        nodes.forEach(node -> node.setError(error));
        restart("redis", seconds);
        pass(180);

        assertThat(hooks).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, connection refused", "600, " + LOADING})
    void storeThatDoesNotFinishStartingIsReported(int uptime, String error) throws Exception {
        use(Setup.REDIS);
        stop("redis");
        boot();
        pass(uptime);
        startNode("web1").setError(error);
        pass(105);

        assertSent("redis", "opened");
    }

    @Test
    void outageThatSeveralNewNodesHaveReportedIsResolvedOnce() throws Exception {
        use(Setup.REDIS);
        stop("redis");
        startNodes();
        pass(60);
        assertThat(openAtReceiver()).hasSize(1);
        mails.clear();
        hooks.clear();
        restore("redis");
        pass(120);

        assertSent("redis", "resolved");
    }
}
