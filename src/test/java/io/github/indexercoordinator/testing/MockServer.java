package io.github.indexercoordinator.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Listens on a free loopback port, and serves each connection on a thread of its own. */
public final class MockServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MockServer.class);

    private final ServerSocket listener;
    private final List<Socket> clients = new CopyOnWriteArrayList<>();

    /** Implements the server side of one connection. The connection is closed when {@code serve} returns. */
    public interface Protocol {
        void serve(Socket client) throws Exception;
    }

    public MockServer(String host, Protocol protocol) throws IOException {
        listener = new ServerSocket(0, 50, InetAddress.getAllByName(host)[0]);
        acceptNext(protocol);
    }

    private void acceptNext(Protocol protocol) {
        Thread thread = new Thread(() -> {
            try (Socket client = listener.accept()) {
                clients.add(client);
                acceptNext(protocol);
                protocol.serve(client);
            } catch (Exception e) {
                LOG.debug("a connection or the server was closed", e);
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    public int port() {
        return listener.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket client : clients) {
            client.close();
        }
    }
}
