package example;

import io.github.indexercoordinator.EmbeddedNode;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Writes a report every ten seconds, in one of the processes that share a Redis server. */
@SpringBootApplication
public class Application {
    public static void main(String[] args) {
        SpringApplication.run(Application.class, args);
    }

    /** Spring stops this bean before those that it depends on, so a run can use them until it ends. */
    @Bean(destroyMethod = "stop")
    EmbeddedNode node(@Value("${redis.url}") String redisUrl, Reports reports, MeterRegistry meters) {
        return EmbeddedNode.builder()
                .redis(redisUrl)
                .meterRegistry(meters)
                .set("stop.wait", "30s")
                .job("report", "@every 10s", context -> reports.write())
                .start().await();
    }
}
