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

/** Helpers for the settings that the Redis and MySQL clients have in common. */
final class ConnectionSettings {
    private ConnectionSettings() {}

    /** @throws IllegalArgumentException if the address is not a valid URI */
    static URI parse(String address) {
        try {
            return new URI(address);
        } catch (URISyntaxException e) {
            // The message omits the address and the cause, because both can contain a password.
            throw new IllegalArgumentException("invalid address at character " + e.getIndex() + ": " + e.getReason());
        }
    }

    /**
     * The connect timeout: the command timeout, but at least two seconds. A JVM's first connection needs most of a
     * second just to load classes.
     */
    static Duration connectLimit(Duration timeout) {
        Duration least = Duration.ofSeconds(2);
        return timeout.compareTo(least) > 0 ? timeout : least;
    }

    /** Builds a client's options off the event loop, because that reads password and certificate files. */
    static <T> Future<T> read(Vertx vertx, Supplier<T> options) {
        return Future.fromCompletionStage(FileAccess.inBackground(options::get), vertx.getOrCreateContext());
    }

    /** Reads a PEM file. It is read again for each new connection, so that a replaced file takes effect. */
    static Buffer pem(String file) {
        try {
            return Buffer.buffer(FileContent.read(Path.of(file)));
        } catch (FileContent.Unreadable e) {
            throw new UncheckedIOException(e);
        }
    }
}
