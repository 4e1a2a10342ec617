package io.github.indexercoordinator.testing;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A real Redis behind a relay on loopback that changes how the server describes itself. */
public final class DisguisedRedis implements AutoCloseable {
    private static final String BYTES = "ISO-8859-1";
    private static final int SLOTS = 16_384;

    private final Vertx vertx = Vertx.vertx();
    private final NetClient client = vertx.createNetClient();
    private final int port = Ports.free();
    private final RedisProcess server;

    private DisguisedRedis(RedisProcess server, UnaryOperator<String> replies) {
        this.server = server;
        answer(vertx.createNetServer()
                .connectHandler(socket -> relay(socket.pause(), replies))
                .listen(port, "127.0.0.1"));
    }

    /** Claims to be a single server, but rejects commands whose keys are in different hash slots. */
    public static DisguisedRedis sharded(Path folder) throws Exception {
        return new DisguisedRedis(
                clusterOfOne(folder), reply -> reply.replace("$7\r\ncluster\r\n", "$10\r\nstandalone\r\n"));
    }

    /** Starts a cluster of one server whose reply to {@code CLUSTER SLOTS} has the given RESP value as its endpoint. */
    public static DisguisedRedis withEndpoint(Path folder, String endpoint) throws Exception {
        return new DisguisedRedis(clusterOfOne(folder), reply -> reply.replace("$0\r\n\r\n:", endpoint + ":"));
    }

    private static RedisProcess clusterOfOne(Path folder) throws Exception {
        String nodes = folder.resolve("nodes.conf").toString();
        RedisProcess server = new RedisProcess("--cluster-enabled", "yes", "--cluster-config-file", nodes).start();
        Stream<String> slots = IntStream.range(0, SLOTS).mapToObj(Integer::toString);
        server.command(Stream.concat(Stream.of("CLUSTER", "ADDSLOTS"), slots).toArray(String[]::new));
        eventually("the cluster is up", () -> server.command("CLUSTER", "INFO").contains("cluster_state:ok"));
        return server;
    }

    /** Claims to be Redis 6.0 and, like that version, cannot trim a stream by age. */
    public static DisguisedRedis version60() throws Exception {
        return new DisguisedRedis(
                new RedisProcess("--rename-command", "XTRIM", "").start(),
                reply -> reply.replaceAll("(redis_version:|version\r\n\\$\\d+\r\n)\\d\\.\\d", "$16.0"));
    }

    private void relay(NetSocket socket, UnaryOperator<String> replies) {
        client.connect(server.port(), "127.0.0.1").onSuccess(redis -> {
            redis.handler(reply -> {
                var unused = socket.write(Buffer.buffer(replies.apply(reply.toString(BYTES)), BYTES));
            });
            var unused = socket.pipeTo(redis);
        });
    }

    /** The server's own address, which bypasses the relay. */
    public String directUri() {
        return server.uri();
    }

    public String uri() {
        return "redis://127.0.0.1:" + port;
    }

    @Override
    public void close() {
        answer(vertx.close());
        server.close();
    }
}
