package io.github.indexercoordinator.node;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.internal.VertxInternal;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeVertxTest {
    @Test
    void anAddressThatMovesIsFoundThoughItsOldOneIsStillValid() throws Exception {
        try (NameServer names = new NameServer()) {
            Vertx vertx = start(names, new DnsSearch(List.of(), 1));
            names.address = 1;
            assertEquals("127.0.0.1", resolved(vertx));
            names.address = 2;
            assertEquals("127.0.0.2", resolved(vertx));
            answer(vertx.close());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "search a b c d svc|options ndots:5, redis.shop, redis.shop.a redis.shop.b redis.shop.c redis.shop.d redis.shop.svc redis.shop",
        "search svc|options ndots:5, redis.shop., redis.shop",
        "search svc, redis.shop, redis.shop redis.shop.svc",
        "search svc|options ndots:0, redis, redis redis.svc",
        "# options ndots:1|search svc.|options edns0|options ndots:10, redis.shop, redis.shop.svc redis.shop",
        "search old|domain svc ; a comment, redis, redis.svc redis",
        "domain old|search . svc, redis, redis redis.svc",
        "'', redis, redis.lan redis"
    })
    void namesAreTriedInTheOrderOfTheCLibrary(String lines, String host, String expected) throws Exception {
        try (NameServer names = new NameServer()) {
            Vertx vertx = start(names, DnsSearch.parse(lines.replace('|', '\n'), Map.of(), "web1.lan"));
            answer(((VertxInternal) vertx)
                    .nameResolver()
                    .resolve(host)
                    .transform(unknown -> Future.succeededFuture(host)));
            answer(vertx.close());

            assertThat(String.join(" ", names.queried)).isEqualTo(expected);
        }
    }

    @Test
    void environmentOverridesResolvConf() {
        Map<String, String> environment = Map.of("LOCALDOMAIN", "a b", "RES_OPTIONS", "rotate ndots:99");

        assertThat(DnsSearch.parse("search svc\noptions ndots:2", environment, "web1"))
                .isEqualTo(new DnsSearch(List.of("a", "b"), 15));
    }

    private static Vertx start(NameServer names, DnsSearch search) {
        // Commands that ran in this JVM switch to the JDK resolver, which ignores the server given here.
        System.clearProperty("vertx.disableDnsResolver");
        VertxOptions options = NodeVertx.options(search);
        options.setAddressResolverOptions(
                options.getAddressResolverOptions().setServers(List.of("127.0.0.1:" + names.port())));
        return Vertx.vertx(options);
    }

    private static String resolved(Vertx vertx) {
        return answer(((VertxInternal) vertx).nameResolver().resolve("redis.example."))
                .getHostAddress();
    }

    /** Says of every name that it is at 127.0.0.x, and will be for an hour. While x is 0, no name exists. */
    private static final class NameServer implements AutoCloseable {
        private static final int HEAD = 12;
        private static final int ADDRESS = 1;

        private final DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        private final Set<String> queried = new CopyOnWriteArraySet<>();
        private volatile int address;

        NameServer() throws IOException {
            Thread answering = new Thread(this::answerAll, "name-server");
            answering.setDaemon(true);
            answering.start();
        }

        int port() {
            return socket.getLocalPort();
        }

        private void answerAll() {
            DatagramPacket packet = new DatagramPacket(new byte[512], 512);
            try {
                while (true) {
                    socket.receive(packet);
                    packet.setData(answer(packet.getData()));
                    socket.send(packet);
                    packet.setData(new byte[512]);
                }
            } catch (IOException closed) {
                return;
            }
        }

        /** RFC 1035, section 4: the question again, and for the type A one record that points to its name. */
        private byte[] answer(byte[] query) {
            int end = HEAD;
            List<String> labels = new ArrayList<>();
            while (query[end] != 0) {
                labels.add(new String(query, end + 1, query[end], StandardCharsets.US_ASCII));
                end += query[end] + 1;
            }
            queried.add(String.join(".", labels));
            boolean wanted = address != 0 && ByteBuffer.wrap(query).getShort(end + 1) == ADDRESS;
            ByteBuffer reply = ByteBuffer.allocate(end + 5 + (wanted ? 16 : 0)).put(query, 0, end + 5);
            if (wanted) {
                reply.putShort((short) (0xc000 | HEAD))
                        .putShort((short) ADDRESS)
                        .putShort((short) 1);
                reply.putInt(3600).putShort((short) 4).put(new byte[] {127, 0, 0, (byte) address});
            }
            return reply.putShort(2, (short) (address == 0 ? 0x8183 : 0x8180))
                    .putShort(6, (short) (wanted ? 1 : 0))
                    .putInt(8, 0)
                    .array();
        }

        @Override
        public void close() {
            socket.close();
        }
    }
}
