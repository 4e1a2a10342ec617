package io.github.indexercoordinator.testing;

import io.vertx.core.buffer.Buffer;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** A MySQL proxy on loopback that, like ProxySQL, disconnects a client that pipelines statements. */
public final class SqlProxy implements AutoCloseable {
    private static final int HEADER_BYTES = 4;
    private static final int COM_QUIT = 0x01;
    private static final int COM_QUERY = 0x03;
    private static final int COM_STMT_EXECUTE = 0x17;
    /** The server does not respond to this command, so a client sends its next command without waiting. */
    private static final int COM_STMT_CLOSE = 0x19;

    private final ServerSocket listener = new ServerSocket(Ports.free(), 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger pipelined = new AtomicInteger();
    private final AtomicLong responseBytes = new AtomicLong();
    private final int serverPort;
    private volatile Consumer<String> beforeExecute = values -> {};
    private volatile UnaryOperator<String> rewrite = UnaryOperator.identity();

    public SqlProxy(int serverPort) throws IOException {
        this.serverPort = serverPort;
        inBackground(this::accept);
    }

    public int port() {
        return listener.getLocalPort();
    }

    /** How many clients were disconnected for pipelining. */
    public int pipelined() {
        return pipelined.get();
    }

    /**
     * The number of bytes that the server has sent. Unlike the server's own counter, it includes every reply that a
     * client has received.
     */
    public long responseBytes() {
        return responseBytes.get();
    }

    /**
     * Runs an action before each prepared statement is executed. The action receives the raw packet, which contains the
     * parameter values.
     */
    public void beforeExecute(Consumer<String> action) {
        beforeExecute = action;
    }

    /** Rewrites each statement that is not prepared. The rewritten statement must have the same length. */
    public void rewriteQueries(UnaryOperator<String> change) {
        rewrite = change;
    }

    /**
     * Runs a task on another thread. Its result is ignored, because every task ends with an exception when its socket
     * is closed.
     */
    private void inBackground(Callable<?> task) {
        var unused = threads.submit(task);
    }

    private Void accept() throws IOException {
        while (true) {
            Socket client = listener.accept();
            Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            AtomicBoolean awaitingResponse = new AtomicBoolean();
            inBackground(() -> forwardRequests(client, server, awaitingResponse));
            inBackground(() -> forwardResponses(server, client, awaitingResponse));
        }
    }

    private Void forwardRequests(Socket client, Socket server, AtomicBoolean awaitingResponse) throws IOException {
        try (client;
                server) {
            DataInputStream in = new DataInputStream(client.getInputStream());
            while (true) {
                byte[] packet = readPacket(in);
                boolean command =
                        packet[3] == 0 && packet[HEADER_BYTES] != COM_QUIT && packet[HEADER_BYTES] != COM_STMT_CLOSE;
                if (command && awaitingResponse.getAndSet(true)) {
                    pipelined.incrementAndGet();
                    throw new IOException("the client has pipelined a statement");
                }
                if (command && packet[HEADER_BYTES] == COM_STMT_EXECUTE) {
                    beforeExecute.accept(new String(packet, StandardCharsets.ISO_8859_1));
                }
                if (command && packet[HEADER_BYTES] == COM_QUERY) {
                    int start = HEADER_BYTES + 1;
                    String sql = new String(packet, start, packet.length - start, StandardCharsets.ISO_8859_1);
                    byte[] changed = rewrite.apply(sql).getBytes(StandardCharsets.ISO_8859_1);
                    System.arraycopy(changed, 0, packet, start, changed.length);
                }
                server.getOutputStream().write(packet);
            }
        }
    }

    private static byte[] readPacket(DataInputStream in) throws IOException {
        byte[] header = new byte[HEADER_BYTES];
        in.readFully(header);
        int length = Buffer.buffer(header).getUnsignedMediumLE(0);
        byte[] packet = Arrays.copyOf(header, HEADER_BYTES + length);
        in.readFully(packet, HEADER_BYTES, length);
        return packet;
    }

    private Void forwardResponses(Socket server, Socket client, AtomicBoolean awaitingResponse) throws IOException {
        try (client;
                server) {
            DataInputStream in = new DataInputStream(server.getInputStream());
            while (true) {
                byte[] packet = readPacket(in);
                awaitingResponse.set(false);
                responseBytes.addAndGet(packet.length);
                client.getOutputStream().write(packet);
            }
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdownNow();
    }
}
