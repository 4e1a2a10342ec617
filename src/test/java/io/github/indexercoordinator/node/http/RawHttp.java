package io.github.indexercoordinator.node.http;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * An HTTP client that sends exactly the bytes that a test gives it, well-formed or not, and reads until the server
 * closes the connection.
 */
final class RawHttp {
    private static final int TIMEOUT_MS = 20_000;

    private final InetAddress address;
    private final int port;

    RawHttp(int port) {
        this(InetAddress.getLoopbackAddress(), port);
    }

    private RawHttp(InetAddress address, int port) {
        this.address = address;
        this.port = port;
    }

    /** Returns a client for the same port at another address. */
    RawHttp at(InetAddress other) {
        return new RawHttp(other, port);
    }

    /** Sends one request with a valid Host header and the given additional headers. */
    Answer send(String method, String path, String body, String... headers) throws IOException {
        String head = "%s %s HTTP/1.1\r\nHost: 127.0.0.1:%d\r\nConnection: close\r\nContent-Length: %d\r\n"
                .formatted(method, path, port, body.getBytes(StandardCharsets.UTF_8).length);
        String more = headers.length == 0 ? "" : String.join("\r\n", headers) + "\r\n";
        return exchange(head + more + "\r\n" + body);
    }

    Answer get(String path, String... headers) throws IOException {
        return send("GET", path, "", headers);
    }

    /** Sends arbitrary text, and returns everything that the server sends until it closes the connection. */
    Answer exchange(String bytes) throws IOException {
        try (Socket socket = connect()) {
            write(socket.getOutputStream(), bytes.getBytes(StandardCharsets.UTF_8));
            return new Answer(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    /** Opens a connection without sending anything. */
    Socket connect() throws IOException {
        Socket socket = new Socket(address, port);
        socket.setSoTimeout(TIMEOUT_MS);
        return socket;
    }

    private static void write(OutputStream out, byte[] bytes) throws IOException {
        try {
            out.write(bytes);
        } catch (SocketException e) {
            // The server may close the connection before it has read a body that it rejects. Its response is still
            // read.
            return;
        }
    }

    /** Everything that the server sent. */
    record Answer(String text) {
        int status() {
            return Integer.parseInt(text.substring("HTTP/1.1 ".length(), "HTTP/1.1 200".length()));
        }

        String body() {
            return text.substring(text.indexOf("\r\n\r\n") + 4);
        }

        boolean hasHeader(String line) {
            return text.substring(0, text.indexOf("\r\n\r\n"))
                    .toLowerCase(Locale.ROOT)
                    .contains(line);
        }
    }
}
