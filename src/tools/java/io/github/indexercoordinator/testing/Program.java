package io.github.indexercoordinator.testing;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A client of the node's local socket. */
public final class Program implements Closeable {
    private final SocketChannel channel;
    private final BufferedReader answers;

    public Program(Path socket) throws IOException {
        channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
        answers = new BufferedReader(Channels.newReader(channel, StandardCharsets.UTF_8));
    }

    /** Sends a line and returns the response, or null if the node has closed the connection. */
    @Nullable
    public String request(String line) throws IOException {
        send(line);
        return answers.readLine();
    }

    /** Sends a line without waiting for the response. */
    public void send(String line) throws IOException {
        ByteBuffer bytes = StandardCharsets.UTF_8.encode(line + "\n");
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    /** Reads the next response. Returns null if the node has closed the connection. */
    @Nullable
    public String receive() throws IOException {
        return answers.readLine();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
