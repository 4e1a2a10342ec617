package io.github.indexercoordinator.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.github.indexercoordinator.testing.LogCapture;
import io.vertx.core.Future;
import io.vertx.core.VertxOptions;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class CommandLoopTest {
    @AfterEach
    void restoreResolver() {
        System.clearProperty("vertx.disableDnsResolver");
    }

    @Test
    @Tag("gate")
    void busyHostCausesNoWarningForCronToMail() throws Exception {
        long stall = VertxOptions.DEFAULT_MAX_EVENT_LOOP_EXECUTE_TIME
                + TimeUnit.MILLISECONDS.toNanos(VertxOptions.DEFAULT_BLOCKED_THREAD_CHECK_INTERVAL + 500);
        try (LogCapture log = new LogCapture("ROOT");
                CommandLoop loop = new CommandLoop()) {
            String result = loop.await(() -> {
                LockSupport.parkNanos(stall);
                return Future.succeededFuture("done");
            });

            assertThat(result).isEqualTo("done");
            assertThat(log.messages(Level.WARN)).noneMatch(message -> message.contains("blocked"));
        }
    }
}
