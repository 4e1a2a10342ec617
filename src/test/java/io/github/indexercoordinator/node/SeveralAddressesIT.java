package io.github.indexercoordinator.node;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.TestLinks.closedWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.store.link.LinkListener;
import io.github.indexercoordinator.store.link.NameWatch;
import io.github.indexercoordinator.store.link.RedisAddress;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.testing.MovableName;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** DNS lists the addresses of two writable servers for a store's host name. */
@Tag("gate")
final class SeveralAddressesIT {
    @Test
    void connectionStaysForAsLongAsTheNameListsItsAddress(@TempDir Path folder) throws Exception {
        try (NameServer names = new NameServer();
                RedisProcess first = new RedisProcess().start();
                RedisProcess second = new RedisProcess().start();
                MovableName forwarder = new MovableName(folder)) {
            forwarder.forward(first.port(), second.port());
            names.address = 1;
            Vertx vertx = names.vertx(new DnsSearch(List.of(), 1));
            try {
                RedisAddress address =
                        RedisAddress.of("redis://store.shop.test:" + first.port(), Duration.ofSeconds(10), "test");
                RedisLink link = new RedisLink(vertx, address, new Random(1), LinkListener.NONE);
                closedWith(vertx, link, RedisLink::close);
                eventually("it has connected", link::isUp);
                NameWatch watch = NameWatch.ofRedis(vertx, address, "marker:", List.of(link), Optional::empty);

                names.secondAddress = 1;
                names.address = 2;
                for (int i = 0; i < 10; i++) {
                    assertThat(answer(watch.check())).isFalse();
                }
                assertThat(link.sinceMove()).isEmpty();

                names.secondAddress = 0;
                eventually("it follows the remaining address", () -> answer(watch.check()));
                assertThat(link.sinceMove()).isPresent();
            } finally {
                answer(vertx.close());
            }
        }
    }
}
