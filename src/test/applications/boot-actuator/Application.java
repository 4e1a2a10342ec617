package example;

import io.github.indexercoordinator.EmbeddedNode;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * An application with Spring Boot Actuator, which finds and activates the Prometheus registry that the library depends
 * on.
 */
@SpringBootApplication
public class Application {
    public static void main(String[] arguments) throws Exception {
        try (ConfigurableApplicationContext context = SpringApplication.run(
                Application.class,
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--management.endpoints.web.exposure.include=*")) {
            int port = context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
            Job.run(EmbeddedNode.builder().meterRegistry(context.getBean(MeterRegistry.class)));
            Job.expect("Actuator's health", Job.get(port, "/actuator/health"), "UP");
            Job.expect("Actuator's metrics", Job.get(port, "/actuator/prometheus"), "jvm_memory_used_bytes");
        }
    }
}
