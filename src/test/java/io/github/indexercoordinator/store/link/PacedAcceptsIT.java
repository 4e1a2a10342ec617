package io.github.indexercoordinator.store.link;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PacedAcceptsIT {
    private static final int CLIENTS = 300;

    @Test
    void connectionsWaitInTheKernelWhileTheFirstIsHandled() throws Exception {
        Vertx vertx = PacedAccepts.vertx(new VertxOptions(), null);
        CompletableFuture<Void> allConnected = new CompletableFuture<>();
        CompletableFuture<Long> taken = new CompletableFuture<>();
        List<Socket> clients = new ArrayList<>();
        try {
            int port = vertx.createNetServer()
                    .connectHandler(first -> {
                        allConnected.join();
                        taken.complete(acceptedSockets(first.localAddress().port()));
                    })
                    .listen(0, "127.0.0.1")
                    .await(20, TimeUnit.SECONDS)
                    .actualPort();
            for (int i = 0; i < CLIENTS; i++) {
                clients.add(new Socket(InetAddress.getLoopbackAddress(), port));
            }
            allConnected.complete(null);
            long most = taken.get(20, TimeUnit.SECONDS);
            assertTrue(most < CLIENTS / 6, () -> most + " were taken");
        } finally {
            for (Socket client : clients) {
                client.close();
            }
            vertx.close().await(20, TimeUnit.SECONDS);
        }
    }

    /**
     * Counts the sockets on the port that a process owns. The kernel shows no inode for a connection that has not been
     * accepted.
     */
    private static long acceptedSockets(int port) {
        String local = "0100007F:%04X".formatted(port);
        return Stream.of("tcp", "tcp6")
                .flatMap(table -> lines(Path.of("/proc/net", table)))
                .map(line -> line.strip().split(" +"))
                .filter(fields -> fields[1].endsWith(local) && !fields[9].equals("0"))
                .count();
    }

    private static Stream<String> lines(Path file) {
        try {
            return Files.readAllLines(file).stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
