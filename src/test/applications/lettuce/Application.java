package example;

import io.github.indexercoordinator.EmbeddedNode;
import io.lettuce.core.RedisClient;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

/** An application that chooses its own versions of Netty and Prometheus, which Maven prefers to the library's. */
public class Application {
    public static void main(String[] arguments) throws Exception {
        PrometheusMeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        try (RedisClient redis = RedisClient.create(Job.REDIS_URL)) {
            Job.expect("Lettuce's reply", redis.connect().sync().ping(), "PONG");
            meters.counter("pings").increment();
            Job.run(EmbeddedNode.builder().meterRegistry(meters));
            Job.expect("the application's metrics", meters.scrape(), "pings_total 1");
        }
    }
}
