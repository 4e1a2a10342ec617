package example;

import io.github.indexercoordinator.EmbeddedNode;
import java.time.Duration;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.reactive.function.client.WebClient;

/** WebFlux uses Netty's native transport, which Vert.x does not depend on. */
@SpringBootApplication
@RestController
public class Application {
    @GetMapping("/greeting")
    String greeting() {
        return "hello";
    }

    public static void main(String[] arguments) throws Exception {
        try (ConfigurableApplicationContext context =
                SpringApplication.run(Application.class, "--server.address=127.0.0.1", "--server.port=0")) {
            int port = context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
            Job.run(EmbeddedNode.builder());
            String response = WebClient.create("http://127.0.0.1:" + port)
                    .get()
                    .uri("/greeting")
                    .retrieve()
                    .bodyToMono(String.class)
                    .block(Duration.ofMinutes(1));
            Job.expect("WebClient's response", response, "hello");
        }
    }
}
