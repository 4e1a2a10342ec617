package io.github.indexercoordinator.store.link;

import io.github.indexercoordinator.config.host.FileAccess;
import io.github.indexercoordinator.config.host.FileContent;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;

/** What the clients of Redis and of MySQL read from their settings in the same way. */
final class ConnectionSettings {
    private ConnectionSettings() {}

    /** @throws IllegalArgumentException if it is no address */
    static URI parse(String address) {
        try {
            return new URI(address);
        } catch (URISyntaxException e) {
            // Neither the text nor the cause may be shown: a password can stand in both.
            throw new IllegalArgumentException("invalid address at character " + e.getIndex() + ": " + e.getReason());
        }
    }

    /** How long a connection may take to open: the first one of a JVM needs most of a second for its classes alone. */
    static Duration connectLimit(Duration timeout) {
        Duration least = Duration.ofSeconds(2);
        return timeout.compareTo(least) > 0 ? timeout : least;
    }

    /** Builds a client's options off the event loop, because that reads password and certificate files. */
    static <T> Future<T> read(Vertx vertx, Supplier<T> options) {
        return Future.fromCompletionStage(FileAccess.inBackground(options::get), vertx.getOrCreateContext());
    }

    /** What a PEM file holds now: files are read for each new connection, so that one that was exchanged is used. */
    static Buffer pem(String file) {
        try {
            return Buffer.buffer(FileContent.read(Path.of(file)));
        } catch (FileContent.Unreadable e) {
            throw new UncheckedIOException(e);
        }
    }
}
