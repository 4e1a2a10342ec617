package io.github.indexercoordinator.testing;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * A TCP proxy on loopback that injects network faults between clients and a server. Drops, holds and latency affect
 * only the connections that exist when they are injected, so that a client can recover by reconnecting.
 */
public final class FaultProxy implements AutoCloseable {
    private final ServerSocket listener;
    private final String serverHost;
    private volatile int serverPort;
    private final List<ProxiedConnection> connections = new CopyOnWriteArrayList<>();
    private volatile boolean refusing;

    public FaultProxy(String serverHost, int serverPort) throws IOException {
        this.serverHost = serverHost;
        this.serverPort = serverPort;
        listener = new ServerSocket(Ports.free(), 50, InetAddress.getLoopbackAddress());
        Thread accepting = new Thread(this::accept, "fault-proxy");
        accepting.setDaemon(true);
        accepting.start();
    }

    public int port() {
        return listener.getLocalPort();
    }

    /** Drops the clients' requests, so that the server never receives them. */
    public void dropRequests() {
        each(connection -> connection.toServer().drop());
    }

    /** Drops the server's replies. The server still executes the requests. */
    public void dropReplies() {
        each(connection -> connection.toClient().drop());
    }

    /** Holds back the clients' requests until {@link #deliver()}, even if the client disconnects. */
    public void holdRequests() {
        each(connection -> connection.toServer().hold());
    }

    /** Delivers the held requests, and forwards requests normally again. */
    public void deliver() {
        each(connection -> connection.toServer().pass());
    }

    /** Adds this latency in each direction. */
    public void setLatency(Duration latency) {
        each(connection -> connection.toServer().setLatency(latency));
        each(connection -> connection.toClient().setLatency(latency));
    }

    /** Sets whether new connections are closed immediately. */
    public void refuse(boolean enabled) {
        refusing = enabled;
    }

    /** Forwards new connections to a different server port. Existing connections are not affected. */
    public void redirectTo(int port) {
        serverPort = port;
    }

    /** Resets all open connections. */
    public void reset() {
        each(ProxiedConnection::reset);
    }

    /** Resets the oldest {@code first} connections and refuses new ones. The other connections are not affected. */
    public void cutOff(int first) {
        refusing = true;
        List.copyOf(connections).subList(0, first).forEach(ProxiedConnection::reset);
    }

    /** The number of round trips that clients have started. */
    public long requests() {
        return connections.stream()
                .mapToLong(connection -> connection.toServer().turns())
                .sum();
    }

    /** The number of connections so far, including closed ones. */
    public int connections() {
        return connections.size();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        each(ProxiedConnection::reset);
    }

    private void each(Consumer<ProxiedConnection> fault) {
        connections.forEach(fault);
    }

    private void accept() {
        while (!listener.isClosed()) {
            acceptOne();
        }
    }

    private void acceptOne() {
        try {
            Socket client = listener.accept();
            try {
                if (refusing) {
                    throw new IOException("refused");
                }
                connections.add(ProxiedConnection.between(client, new Socket(serverHost, serverPort)));
            } catch (IOException noServer) {
                client.close();
            }
        } catch (IOException closed) {
            // The accept loop ends once the listener is closed.
            return;
        }
    }

    /** Both directions of one connection. */
    private record ProxiedConnection(Socket client, Socket server, Pump toServer, Pump toClient) {
        static ProxiedConnection between(Socket client, Socket server) throws IOException {
            // Nagle's algorithm would add delays that no test has asked for.
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            AtomicReference<Socket> lastSpeaker = new AtomicReference<>(server);
            return new ProxiedConnection(
                    client, server, Pump.start(client, server, lastSpeaker), Pump.start(server, client, lastSpeaker));
        }

        void reset() {
            toServer.pass();
            abort(client);
            abort(server);
        }

        @CanIgnoreReturnValue
        private static boolean abort(Socket socket) {
            try {
                socket.setSoLinger(true, 0);
                socket.close();
                return true;
            } catch (IOException alreadyClosed) {
                return false;
            }
        }
    }
}
