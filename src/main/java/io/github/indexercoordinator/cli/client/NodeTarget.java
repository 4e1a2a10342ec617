package io.github.indexercoordinator.cli.client;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Configuration.HttpSettings;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.config.ServerUri;
import io.github.indexercoordinator.node.http.OperatorToken;
import io.github.indexercoordinator.node.http.TokenFile;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The node that a command contacts over HTTP.
 *
 * @param url the node's URL, with a port and without a path
 * @param token the HTTP token to authenticate with, or {@link Secret#NONE}
 */
public record NodeTarget(URI url, Secret token) {
    public static final String OPTION_HELP =
            "The node to contact over HTTP when Redis is unavailable. Default: $$COORDINATOR_NODE, or the local node.";

    private static final String VARIABLE = "COORDINATOR_NODE";

    /**
     * Returns the node that the user has named, or else the one in {@code COORDINATOR_NODE}, or else this host's node.
     *
     * @throws CommandFailure if the node is not given as a valid HTTP or HTTPS URL
     */
    public static NodeTarget of(Optional<String> named, Map<String, String> environment, Configuration configuration)
            throws CommandFailure {
        return of(named, environment, configuration.http(), () -> OperatorToken.read(configuration));
    }

    static NodeTarget of(
            Optional<String> named, Map<String, String> environment, HttpSettings http, Supplier<Secret> sharedToken)
            throws CommandFailure {
        // The same variable can also set this node's name in the configuration, so use it only if it is a URL.
        Optional<String> text =
                named.or(() -> Optional.ofNullable(environment.get(VARIABLE)).filter(value -> value.contains("://")));
        if (text.isPresent()) {
            return new NodeTarget(parse(text.get()), http.token());
        }
        Secret token = http.token().present() ? http.token() : sharedToken.get();
        return new NodeTarget(ofThisHost(http), token.present() ? token : generatedToken(environment));
    }

    private static URI ofThisHost(HttpSettings http) {
        String host = Set.of("0.0.0.0", "::").contains(http.host()) ? "127.0.0.1" : http.host();
        boolean bareIpv6 = host.contains(":") && !host.startsWith("[");
        return URI.create("http://" + (bareIpv6 ? "[" + host + "]" : host) + ":" + http.port());
    }

    /** Parses a node's URL, and ignores any path in it. */
    private static URI parse(String text) throws CommandFailure {
        try {
            ServerUri named = ServerUri.parse(text);
            boolean encrypted = "https".equals(named.scheme());
            if (encrypted || "http".equals(named.scheme())) {
                int port = named.portOr(encrypted ? 443 : 80);
                return URI.create(named.scheme() + "://" + named.host() + ":" + port);
            }
        } catch (IllegalArgumentException e) {
            // Reported below, like any other invalid URL.
        }
        // The text is not quoted, because it may contain a password.
        throw new CommandFailure(ExitCode.USAGE, "--node and " + VARIABLE + " must be a URL such as http://web1:8085");
    }

    /** Reads the token that a node has generated for this user on this host. It is not valid for other hosts. */
    private static Secret generatedToken(Map<String, String> environment) {
        TokenFile file = TokenFile.usual(environment, Path.of(System.getProperty("user.home")));
        try {
            return Files.exists(file.path()) ? file.read() : Secret.NONE;
        } catch (IOException e) {
            // Continue without a token. A node that requires one rejects the request.
            return Secret.NONE;
        }
    }
}
