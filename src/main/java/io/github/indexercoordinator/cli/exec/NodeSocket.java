package io.github.indexercoordinator.cli.exec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.indexercoordinator.config.host.DaemonThreads;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Scanner;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A line-based connection to the node's local socket, with a timeout for each read. */
final class NodeSocket implements AutoCloseable {
    /** A line's first word, and the rest. */
    record Line(String verb, String text) {
        /** The connection has ended, or the node has not replied in time. No real verb contains a space. */
        static final Line NO_REPLY = new Line("no reply", "it does not reply");

        static final Line WOKEN = new Line("woken up", "");
    }

    private final SocketChannel channel;
    private final BlockingQueue<Line> received = new LinkedBlockingQueue<>();

    NodeSocket(Path socket) throws IOException {
        channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
        DaemonThreads.start("node-socket", this::read);
    }

    /**
     * Queues the received lines. Splits only at line feeds, because the {@code guard} line contains carriage returns.
     */
    private void read() {
        new Scanner(channel, UTF_8).useDelimiter("\n").forEachRemaining(line -> {
            String[] words = line.split(" ", 2);
            received.add(new Line(words[0], words.length > 1 ? words[1] : ""));
        });
        received.add(Line.NO_REPLY);
    }

    /** Sends a line. If that fails, {@link #receive} returns {@link Line#NO_REPLY}. */
    void send(String line) {
        try {
            channel.write(UTF_8.encode(line + "\n"));
        } catch (IOException closed) {
            received.add(Line.NO_REPLY);
        }
    }

    Line receive(Duration limit) throws InterruptedException {
        return Objects.requireNonNullElse(received.poll(limit.toMillis(), TimeUnit.MILLISECONDS), Line.NO_REPLY);
    }

    /** Makes {@link #receive} return {@link Line#WOKEN}. May be called from any thread. */
    void wakeUp() {
        received.add(Line.WOKEN);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
