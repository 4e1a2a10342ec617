package io.github.indexercoordinator.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.icegreen.greenmail.util.GreenMail;
import com.icegreen.greenmail.util.ServerSetup;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.vertx.core.json.JsonObject;
import jakarta.mail.internet.MimeMessage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** An HTTP server and an SMTP server on loopback that record what they receive. */
public final class NotificationSink implements AutoCloseable {
    /** The path {@code /firewall} refuses each request that contains this text. */
    public static final String FILTERED = "SQLSTATE";

    private final HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final GreenMail smtp = smtpServer();
    private final List<Request> requests = new CopyOnWriteArrayList<>();

    public record Request(String uri, String authorization, JsonObject body) {}

    public NotificationSink() throws IOException {
        http.createContext("/", this::receive);
        http.createContext("/broken", exchange -> reply(exchange, 500));
        http.createContext("/moved", exchange -> reply(exchange, 302));
        http.createContext("/silent", exchange -> {});
        http.createContext("/slow", this::receiveSlowly);
        http.start();
        smtp.start();
        smtp.setUser("sender@example.com", "sender", "a+b/c");
    }

    private static GreenMail smtpServer() {
        ServerSetup setup = new ServerSetup(0, "127.0.0.1", ServerSetup.PROTOCOL_SMTP);
        setup.setServerStartupTimeout(20_000);
        return new GreenMail(setup);
    }

    private void receive(HttpExchange exchange) throws IOException {
        Request request = new Request(
                exchange.getRequestURI().toString(),
                String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")),
                new JsonObject(new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
        if (request.uri().startsWith("/firewall") && request.body().encode().contains(FILTERED)) {
            reply(exchange, 403);
            return;
        }
        requests.add(request);
        reply(exchange, 200);
    }

    /** Takes as long as a distant service, but serves any number of requests at once. */
    private void receiveSlowly(HttpExchange exchange) {
        CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS).execute(() -> {
            try {
                receive(exchange);
            } catch (IOException closed) {
                exchange.close();
            }
        });
    }

    private static void reply(HttpExchange exchange, int status) throws IOException {
        exchange.sendResponseHeaders(status, -1);
        exchange.close();
    }

    public String url(String path) {
        return "http://127.0.0.1:" + http.getAddress().getPort() + path;
    }

    public String smtpUri() {
        return "smtp://sender:a+b%2Fc@127.0.0.1:" + smtp.getSmtp().getPort();
    }

    /** A configuration section with one webhook and one mail target. */
    public String settings() {
        return """
                notify:
                  targets:
                    - webhook: %s
                    - mail: { uri: "%s", from: sender@example.com, to: [ops@example.com] }
                """.formatted(url("/hook"), smtpUri());
    }

    public List<Request> requests(String prefix) {
        return requests.stream()
                .filter(request -> request.uri().startsWith(prefix))
                .toList();
    }

    public List<MimeMessage> mails() {
        return List.of(smtp.getReceivedMessages());
    }

    @Override
    public void close() {
        http.stop(0);
        smtp.stop();
    }
}
