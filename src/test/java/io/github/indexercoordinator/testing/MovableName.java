package io.github.indexercoordinator.testing;

import static io.github.indexercoordinator.testing.Eventually.answer;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.dns.AddressResolverOptions;
import io.vertx.core.net.NetClient;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** A host name that moves between two loopback addresses, and a Vert.x instance that resolves it. */
public final class MovableName implements AutoCloseable {
    public static final String HOST = "store.test";

    private static final String FIRST_ADDRESS = "127.0.0.1";
    private static final String SECOND_ADDRESS = "127.0.0.2";

    private final DatagramSocket silentNameServer = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    private final AtomicInteger forwarded = new AtomicInteger();
    private final Path hosts;
    private final Vertx vertx;

    /** Initially resolves the name to 127.0.0.1, where the test servers listen. */
    public MovableName(Path folder) throws IOException {
        hosts = folder.resolve("hosts");
        moveBack();
        // A CLI command run in this JVM may have selected the JDK resolver, which ignores these options.
        System.clearProperty("vertx.disableDnsResolver");
        vertx = Vertx.vertx(new VertxOptions()
                .setAddressResolverOptions(new AddressResolverOptions()
                        .setHostsPath(hosts.toString())
                        .setHostsRefreshPeriod(1)
                        .setServers(List.of(FIRST_ADDRESS + ":" + silentNameServer.getLocalPort()))
                        .setSearchDomains(List.of())
                        .setQueryTimeout(50)));
    }

    public Vertx vertx() {
        return vertx;
    }

    /** Forwards connections to {@code port} on the second address to the test server on {@code serverPort}. */
    public void forward(int port, int serverPort) {
        NetClient client = vertx.createNetClient();
        answer(vertx.createNetServer()
                .connectHandler(socket -> {
                    forwarded.incrementAndGet();
                    socket.pause();
                    client.connect(serverPort, FIRST_ADDRESS)
                            .compose(server -> Future.join(socket.pipeTo(server), server.pipeTo(socket)))
                            .onFailure(cause -> socket.close().onFailure(closed -> {}));
                })
                .listen(port, SECOND_ADDRESS));
    }

    /** The number of connections to the second address. */
    public int forwarded() {
        return forwarded.get();
    }

    public void move() throws IOException {
        write(SECOND_ADDRESS + " " + HOST);
    }

    public void moveBack() throws IOException {
        write(FIRST_ADDRESS + " " + HOST);
    }

    /** Makes lookups fail. */
    public void remove() throws IOException {
        write("");
    }

    private void write(String entry) throws IOException {
        Path next = Files.writeString(hosts.resolveSibling("hosts.new"), entry + "\n");
        Files.move(next, hosts, StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void close() {
        answer(vertx.close());
        silentNameServer.close();
    }
}
