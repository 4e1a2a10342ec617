package io.github.indexercoordinator.node;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.IntStream;

/**
 * A DNS server that resolves every name outside {@link #DEAD_DOMAIN} to 127.0.0.x with a TTL of an hour, where x is
 * {@link #address}. While x is 0, it responds with NXDOMAIN.
 */
final class NameServer implements AutoCloseable {
    /** Queries in this domain get no response. */
    static final String DEAD_DOMAIN = "office.test";

    private static final int HEAD = 12;
    private static final int ADDRESS = 1;

    private final DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    final Set<String> queried = new CopyOnWriteArraySet<>();
    volatile int address;
    /** Unless it is 0, a second record has this address. */
    volatile int secondAddress;

    NameServer() throws IOException {
        Thread answering = new Thread(this::answerAll, "name-server");
        answering.setDaemon(true);
        answering.start();
    }

    /** Creates a Vert.x instance with a node's options that uses only this DNS server. */
    Vertx vertx(DnsSearch search) {
        // A CLI command that ran earlier in this JVM may have selected the JDK resolver, which ignores the server given
        // here.
        System.clearProperty("vertx.disableDnsResolver");
        VertxOptions options = NodeVertx.options(search);
        options.setAddressResolverOptions(
                options.getAddressResolverOptions().setServers(List.of("127.0.0.1:" + socket.getLocalPort())));
        return Vertx.vertx(options);
    }

    private void answerAll() {
        DatagramPacket packet = new DatagramPacket(new byte[512], 512);
        try {
            while (true) {
                socket.receive(packet);
                packet.setData(answer(packet.getData()));
                if (packet.getLength() > 0) {
                    socket.send(packet);
                }
                packet.setData(new byte[512]);
            }
        } catch (IOException closed) {
            return;
        }
    }

    /**
     * Builds the response (RFC 1035, section 4). It repeats the question and, for a query of type A, adds records
     * that point to the question's name.
     */
    private byte[] answer(byte[] query) {
        int end = HEAD;
        List<String> labels = new ArrayList<>();
        while (query[end] != 0) {
            labels.add(new String(query, end + 1, query[end], StandardCharsets.US_ASCII));
            end += query[end] + 1;
        }
        String name = String.join(".", labels);
        queried.add(name);
        if (name.endsWith(DEAD_DOMAIN)) {
            return new byte[0];
        }
        boolean wanted = address != 0 && ByteBuffer.wrap(query).getShort(end + 1) == ADDRESS;
        int[] records = IntStream.of(address, secondAddress)
                .filter(last -> wanted && last != 0)
                .toArray();
        ByteBuffer reply = ByteBuffer.allocate(end + 5 + 16 * records.length).put(query, 0, end + 5);
        for (int last : records) {
            reply.putShort((short) (0xc000 | HEAD)).putShort((short) ADDRESS).putShort((short) 1);
            reply.putInt(3600).putShort((short) 4).put(new byte[] {127, 0, 0, (byte) last});
        }
        return reply.putShort(2, (short) (address == 0 ? 0x8183 : 0x8180))
                .putShort(6, (short) records.length)
                .putInt(8, 0)
                .array();
    }

    @Override
    public void close() {
        socket.close();
    }
}
