package io.github.indexercoordinator.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/** A mail server with TLS that records the commands it receives. It offers XOAUTH2 but accepts only PLAIN. */
public final class SmtpServer implements AutoCloseable {
    private final List<String> commands = new CopyOnWriteArrayList<>();
    private final Map<String, String> recipientReplies = new ConcurrentHashMap<>();
    private final List<String> content = new CopyOnWriteArrayList<>();
    private final List<String> deliveries = new CopyOnWriteArrayList<>();
    private final Mode mode;
    private final SSLContext context;
    private final MockServer server;

    private volatile Duration refusalDelay = Duration.ZERO;
    private volatile Optional<String> refusedText = Optional.empty();

    /** How connections are encrypted. */
    public enum Mode {
        PLAIN,
        STARTTLS,
        STARTTLS_ONLY,
        IMPLICIT
    }

    public SmtpServer(String host, Mode mode, SelfSigned identity) throws Exception {
        this.mode = mode;
        context = identity.serverContext();
        server = new MockServer(host, client -> {
            Socket socket = mode == Mode.IMPLICIT ? encrypt(client) : client;
            reply(socket, "220 ready");
            serve(socket);
        });
    }

    public int port() {
        return server.port();
    }

    /** Sets the reply to {@code RCPT} for an address. */
    public void replyTo(String address, String reply) {
        recipientReplies.put(address, reply);
    }

    /** Delays each refusal of a recipient, as Exchange does. */
    public void delayRefusals(Duration delay) {
        refusalDelay = delay;
    }

    /** Refuses each mail that contains this text, as a content filter does. */
    public void refuseContent(String text) {
        refusedText = Optional.of(text);
    }

    /** The header and body lines of all mails. */
    public List<String> content() {
        return List.copyOf(content);
    }

    /** The address and the subject of each mail, for each recipient that was accepted. */
    public List<String> deliveries() {
        return List.copyOf(deliveries);
    }

    /** One command per line, each prefixed with {@code tls} or {@code plain}. */
    public String transcript() {
        return String.join("\n", commands);
    }

    private void serve(Socket socket) throws IOException {
        boolean encrypted = socket instanceof SSLSocket;
        BufferedReader input = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        List<String> recipients = new ArrayList<>();
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            commands.add((encrypted ? "tls " : "plain ") + line);
            String recipient = line.startsWith("RCPT") ? line.replaceAll(".*<|>.*", "") : "";
            String response = recipientReplies.getOrDefault(recipient, response(line, encrypted));
            if (!recipient.isEmpty() && response.startsWith("250")) {
                recipients.add(recipient);
            } else if (!recipient.isEmpty()) {
                LockSupport.parkNanos(refusalDelay.toNanos());
            }
            reply(socket, response);
            if (line.equals("STARTTLS")) {
                serve(encrypt(socket));
                return;
            }
            if (line.equals("DATA")) {
                List<String> mail =
                        input.lines().takeWhile(text -> !text.equals(".")).toList();
                if (refusedText.filter(String.join("", mail)::contains).isPresent()) {
                    reply(socket, "550 5.7.1 content rejected");
                    continue;
                }
                content.addAll(mail);
                mail.stream()
                        .filter(text -> text.startsWith("Subject: "))
                        .forEach(subject ->
                                recipients.forEach(to -> deliveries.add(to + subject.substring("Subject:".length()))));
                reply(socket, "250 queued");
            }
        }
    }

    private String response(String command, boolean encrypted) {
        String startTls = encrypted || mode == Mode.PLAIN ? "" : "250-STARTTLS\r\n";
        return switch (command.split(" ", 2)[0]) {
            case "EHLO" -> "250-hello\r\n" + startTls + "250 AUTH XOAUTH2 PLAIN";
            case "STARTTLS" -> "220 ready";
            case "AUTH" -> command.startsWith("AUTH PLAIN") ? "235 accepted" : "535 invalid token";
            case "MAIL" ->
                mode == Mode.STARTTLS_ONLY && !encrypted ? "530 5.7.0 Must issue a STARTTLS command first" : "250 ok";
            // Postfix also delays the rejection of an unqualified host name until the first recipient.
            case "RCPT" ->
                transcript().contains("EHLO unqualified")
                        ? "504 5.5.2 Helo command rejected: need fully-qualified hostname"
                        : "250 ok";
            case "DATA" -> "354 continue";
            case "QUIT" -> "221 bye";
            default -> "502 unknown command";
        };
    }

    private Socket encrypt(Socket client) throws IOException {
        return context.getSocketFactory().createSocket(client, null, true);
    }

    private static void reply(Socket socket, String text) throws IOException {
        socket.getOutputStream().write((text + "\r\n").getBytes(UTF_8));
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
