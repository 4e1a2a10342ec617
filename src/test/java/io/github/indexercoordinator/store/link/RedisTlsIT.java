package io.github.indexercoordinator.store.link;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.TestLinks.closedWith;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.config.TlsSettings;
import io.github.indexercoordinator.testing.Ports;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.SelfSigned;
import io.vertx.core.Vertx;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the verification of a Redis server's certificate and host name, and the use of client certificates. */
@Tag("slow")
class RedisTlsIT {
    private final Vertx vertx = Vertx.vertx();
    private final int port = Ports.free();
    private final List<LinkFailure> refusals = new CopyOnWriteArrayList<>();
    private final LinkListener counter = new LinkListener() {
        @Override
        public void down(LinkFailure cause) {
            refusals.add(cause);
        }
    };

    @TempDir
    @SuppressWarnings("NullAway.Init") // set before each test
    private Path folder;

    private @Nullable RedisProcess redis;

    @AfterEach
    void stop() {
        if (redis != null) {
            redis.close();
        }
        answer(vertx.close());
    }

    private void serve(SelfSigned server, String authClients, Path trusted) throws Exception {
        redis = new RedisProcess(
                        "--tls-port", "" + port,
                        "--tls-cert-file", server.certificate().toString(),
                        "--tls-key-file", server.key().toString(),
                        "--tls-ca-cert-file", trusted.toString(),
                        "--tls-auth-clients", authClients)
                .start();
    }

    private RedisLink link(String host, TlsSettings tls) {
        String uri = "rediss://" + host + ":" + port;
        return closedWith(
                vertx,
                new RedisLink(
                        vertx,
                        new RedisAddress(uri, "", () -> "", tls, Duration.ofSeconds(2), "test/tls"),
                        RandomGenerator.getDefault(),
                        counter),
                RedisLink::close);
    }

    private void answers(RedisLink link) throws Exception {
        eventually("connected", link::isUp);
        assertEquals("PONG", String.valueOf(answer(link.send(Request.cmd(Command.PING)))));
        answer(link.close());
    }

    private void refuses(RedisLink link) throws Exception {
        eventually("refused", () -> !refusals.isEmpty());
        assertEquals(LinkFailure.Kind.FAULT, refusals.get(0).kind());
        assertFalse(link.isUp());
        answer(link.close());
    }

    @Test
    void serverWithATrustedCertificateIsAccepted() throws Exception {
        SelfSigned server = SelfSigned.of("localhost", folder);
        serve(server, "no", server.certificate());
        answers(link("localhost", new TlsSettings(server.certificate().toString(), "", "", true)));
    }

    @Test
    void serverWithAnUntrustedCertificateIsRefused() throws Exception {
        SelfSigned server = SelfSigned.of("localhost", folder);
        serve(server, "no", server.certificate());
        refuses(link("localhost", TlsSettings.STANDARD));
    }

    @Test
    void serverWithADifferentNameIsRefusedUnlessVerificationIsOff() throws Exception {
        SelfSigned server = SelfSigned.of("other.example", folder);
        String ca = server.certificate().toString();
        serve(server, "no", server.certificate());
        refuses(link("localhost", new TlsSettings(ca, "", "", true)));
        answers(link("localhost", new TlsSettings(ca, "", "", false)));
    }

    @Test
    void replacedCaFileIsUsedAtTheNextReconnect() throws Exception {
        Path ca = folder.resolve("ca.crt");
        SelfSigned before = SelfSigned.of("localhost", Files.createDirectory(folder.resolve("before")));
        Files.copy(before.certificate(), ca);
        serve(before, "no", ca);
        RedisLink link = link("localhost", new TlsSettings(ca.toString(), "", "", true));
        eventually("connected", link::isUp);
        SelfSigned after = SelfSigned.of("localhost", Files.createDirectory(folder.resolve("after")));
        Files.copy(after.certificate(), ca, StandardCopyOption.REPLACE_EXISTING);
        requireNonNull(redis).close();
        eventually("left", () -> !link.isUp());
        serve(after, "no", ca);
        answers(link);
    }

    @Test
    void clientPresentsItsCertificateIfTheServerRequiresOne() throws Exception {
        SelfSigned server = SelfSigned.of("localhost", folder);
        SelfSigned client = SelfSigned.of("node", folder);
        String ca = server.certificate().toString();
        serve(server, "yes", client.certificate());
        refuses(link("localhost", new TlsSettings(ca, "", "", true)));
        answers(link(
                "localhost",
                new TlsSettings(
                        ca, client.certificate().toString(), client.key().toString(), true)));
    }

    @Test
    void tlsHandshakeTimeoutSuggestsThatTheServerHasNoTls() throws Exception {
        // This server never replies, like a Redis server without TLS, which treats the handshake as an incomplete
        // command.
        try (ServerSocket plain = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            RedisLink link = link(plain.getInetAddress().getHostAddress(), TlsSettings.STANDARD);
            eventually("refused", () -> !refusals.isEmpty());

            String message = String.valueOf(refusals.get(0).getMessage());
            assertTrue(message.contains("write redis://"), message);
            answer(link.close());
        }
    }
}
