package io.github.indexercoordinator.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.time.SystemBootClock;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.dns.AddressResolverOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AddressesIT {
    @Test
    void connectsWithAnUnderscoreInTheHostAndAPlusInThePassword(@TempDir Path folder) throws Exception {
        // A CLI command that ran earlier in this JVM may have selected the JDK resolver, which ignores the hosts given
        // here.
        System.clearProperty("vertx.disableDnsResolver");
        Vertx vertx = Vertx.vertx(new VertxOptions()
                .setAddressResolverOptions(
                        new AddressResolverOptions().setHostsValue(Buffer.buffer("127.0.0.1 shop_store_1"))));
        try (RedisProcess redis = new RedisProcess().start()) {
            assertThat(redis.command("acl", "setuser", "u", "on", ">Zk3+9/w==", "~*", "&*", "+@all"))
                    .contains("OK");
            String mysql = MariadbProcess.shared().uri("mysql").replace("127.0.0.1", "shop_store_1");
            Path file = Files.writeString(folder.resolve("c.yaml"), """
                    redis: { uris: "redis://u:Zk3+9/w==@shop_store_1:%d" }
                    mysql: { uri: "%s", table: underscore_host }
                    """.formatted(redis.port(), mysql));
            Configuration configuration = new ConfigurationLoader(Map.of(), folder, List.of(), () -> "web1").load(file);
            Servers servers = Servers.ofCommand(vertx, configuration, SystemBootClock.ofThisHost());

            servers.stores().connected().await(30, TimeUnit.SECONDS);

            assertThat(servers.stores().health().error("mysql")).isEmpty();
            assertThat(servers.stores().health().error("redis")).isEmpty();
            assertThat(redis.command("client", "list")).contains("user=u ");
            servers.close().await(10, TimeUnit.SECONDS);
        } finally {
            vertx.close().await(10, TimeUnit.SECONDS);
        }
    }
}
