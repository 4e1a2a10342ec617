package example;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;

/** No schedule fires, and locks stay in memory, so a context that Spring has cached cannot take this test's runs. */
@SpringBootTest(properties = {"report.schedule=", "redis.topology=none", "redis.url=redis://unused"})
@Import(ApplicationTest.FinishedRuns.class)
class ApplicationTest {
    @Autowired
    Jobs jobs;

    @Test
    void reportSucceeds(@Autowired FinishedRuns runs) throws Exception {
        jobs.node().trigger("report").await(30, SECONDS);

        assertThat(runs.outcomes.poll(30, SECONDS)).isEqualTo("succeeded");
    }

    @Test
    void healthFollowsTheContext(@Autowired ConfigurableApplicationContext context) {
        context.stop();
        assertThat(jobs.health().getStatus()).isEqualTo(Status.DOWN);

        context.start();
        assertThat(jobs.health().getStatus()).isEqualTo(Status.UP);
    }

    static class FinishedRuns {
        final BlockingQueue<String> outcomes = new LinkedBlockingQueue<>();

        @EventListener
        void on(JsonObject event) {
            if (event.getString("event").equals("released")) {
                outcomes.add(event.getString("outcome"));
            }
        }
    }
}
