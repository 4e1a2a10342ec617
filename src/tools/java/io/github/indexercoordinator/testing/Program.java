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

/** A program that speaks with the node through its socket. */
public final class Program implements Closeable {
    private final SocketChannel channel;
    private final BufferedReader answers;

    /** Connects. */
    public Program(Path socket) throws IOException {
        channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
        answers = new BufferedReader(Channels.newReader(channel, StandardCharsets.UTF_8));
    }

    /** The answer; null when the node has closed the connection. */
    @Nullable
    public String ask(String line) throws IOException {
        say(line);
        return answers.readLine();
    }

    /** Does not wait for the answer. */
    public void say(String line) throws IOException {
        ByteBuffer bytes = StandardCharsets.UTF_8.encode(line + "\n");
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    /** The next answer; null when the node has closed the connection. */
    @Nullable
    public String hear() throws IOException {
        return answers.readLine();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
