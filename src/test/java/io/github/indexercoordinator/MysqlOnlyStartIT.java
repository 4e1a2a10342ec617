package io.github.indexercoordinator;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.github.indexercoordinator.testing.LogCapture;
import io.github.indexercoordinator.testing.Ports;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the log of an embedded node whose only lock store is MySQL. */
final class MysqlOnlyStartIT {

    @Test
    void mysqlOnlyNodeWarnsAboutAMisleadingScheduleButNotAboutRedis() throws Exception {
        try (LogCapture log = new LogCapture("ROOT")) {
            EmbeddedNode.builder()
                    .mysql("mysql://app@127.0.0.1:%d/app".formatted(Ports.free()))
                    .job("report", "*/90 * * * *", context -> {})
                    .start()
                    .await(1, TimeUnit.MINUTES)
                    .stop();

            assertThat(log.messages(Level.WARN))
                    .anyMatch(line -> line.contains("@every 90m"))
                    .noneMatch(line -> line.contains("no Redis"));
        }
    }
}
