package example;

import io.github.indexercoordinator.EmbeddedNode;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * Writes a report every ten seconds, in one of the processes that share a Redis server.
 *
 * <p>Build it from the root of a clone, and start it in two terminals. Each process needs its own node name, so use
 * {@code app2} in the second:
 *
 * <pre>
 * ./mvnw -Dquick install
 * ./mvnw -f docs/examples/spring-boot package
 * REDIS_URL=redis://127.0.0.1:6379 COORDINATOR_NODE=app1 java -jar docs/examples/spring-boot/target/application.jar
 * </pre>
 */
@SpringBootApplication
public class Application {
    public static void main(String[] args) {
        SpringApplication.run(Application.class, args);
    }

    /** Configures the node that {@link Jobs} starts and stops. */
    @Bean
    EmbeddedNode.Builder nodeBuilder(
            Environment settings, Reports reports, MeterRegistry meters, ApplicationEventPublisher events) {
        return EmbeddedNode.builder()
                .redis(settings.getRequiredProperty("redis.url"))
                .set("redis.topology", settings.getProperty("redis.topology", "standalone"))
                .set("namespace", "reports:")
                .meterRegistry(meters)
                .onEvent(events::publishEvent)
                .job("report", settings.getProperty("report.schedule", "@every 10s"), context -> reports.write());
    }
}
