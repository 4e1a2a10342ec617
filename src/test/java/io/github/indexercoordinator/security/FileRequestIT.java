package io.github.indexercoordinator.security;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.security.Installation.Form;
import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.MockServer;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that a MySQL server that requests a local file ({@code LOAD DATA LOCAL INFILE}) receives no reply, whether or
 * not the file exists.
 */
@Tag("slow")
final class FileRequestIT {
    /** The server's handshake: protocol 10, version 8.0.0, mysql_native_password, and no CLIENT_DEPRECATE_EOF. */
    private static final String GREETING = "0a" + hex("8.0.0\0") + "01000000" + hex("12345678\0") + "8fa22d02000f0015"
            + "00".repeat(10) + hex("123456789012\0mysql_native_password\0");

    private static final String OK = "00000002000000";
    private static final String OK_WITH_MORE_RESULTS = "0000000a000000";
    private static final String EOF_WITH_MORE_RESULTS = "fe00000a00";
    private static final String TEXT_COLUMN = "03646566000000016100" + "0c2d0010000000fd0000000000";

    /** For each connection, the first byte that the client sent after the file request, or -1 if it disconnected. */
    private final List<Integer> replies = new CopyOnWriteArrayList<>();

    @AutoClose
    private final Installation installation;

    FileRequestIT(@TempDir Path folder) throws IOException {
        installation = new Installation(folder);
        Files.writeString(installation.file("private"), "test content");
    }

    @ParameterizedTest
    @EnumSource
    void mysqlFileRequestClosesEveryConnectionWithoutAReply(Form form) throws Exception {
        assertRefused(form, request("private"));
    }

    @Test
    void mysqlRequestForAMissingFileIsRefusedWithoutAReply() throws Exception {
        assertRefused(Form.COMMAND, request("missing"));
    }

    @Test
    void mysqlFileRequestAfterOtherResultsIsRefused() throws Exception {
        assertRefused(
                Form.COMMAND,
                OK_WITH_MORE_RESULTS,
                "01",
                TEXT_COLUMN,
                EOF_WITH_MORE_RESULTS,
                "0161",
                EOF_WITH_MORE_RESULTS,
                request("private"));
    }

    private void assertRefused(Form form, String... response) throws Exception {
        try (MockServer mysql = new MockServer("127.0.0.1", client -> serve(client, response))) {
            CoordinatorProcess process = installation.start(form, """
                    redis: { topology: none }
                    mysql: { uri: 'mysql://test@127.0.0.1:%d/shop', commandTimeout: 5s }
                    indexers: { feed: { command: ['true'] } }
                    """.formatted(mysql.port()), "status");

            // A node opens several connections, and reopens each of them.
            eventually("the requests are handled", () -> replies.size() >= (form == Form.COMMAND ? 1 : 8));

            assertThat(replies).containsOnly(-1);
            eventually("the refusal is reported", () -> (process.out() + process.err()).contains("LOCAL INFILE"));
        }
    }

    private void serve(Socket client, String... response) throws IOException {
        send(client, 0, GREETING);
        skipPacket(client);
        send(client, 2, OK);
        skipPacket(client);
        send(client, 1, response);
        replies.add(client.getInputStream().read());
    }

    private static void send(Socket client, int firstSequence, String... payloads) throws IOException {
        Buffer packets = Buffer.buffer();
        for (int i = 0; i < payloads.length; i++) {
            byte[] payload = HexFormat.of().parseHex(payloads[i]);
            packets.appendMediumLE(payload.length)
                    .appendByte((byte) (firstSequence + i))
                    .appendBytes(payload);
        }
        client.getOutputStream().write(packets.getBytes());
    }

    private static void skipPacket(Socket client) throws IOException {
        InputStream input = client.getInputStream();
        input.skipNBytes(Buffer.buffer(input.readNBytes(4)).getUnsignedMediumLE(0));
    }

    private String request(String file) {
        return "fb" + hex(installation.file(file).toString());
    }

    private static String hex(String text) {
        return HexFormat.of().formatHex(text.getBytes(UTF_8));
    }
}
