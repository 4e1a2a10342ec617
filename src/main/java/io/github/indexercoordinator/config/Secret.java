package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.host.FileContent;
import io.github.indexercoordinator.config.host.FileContent.Unreadable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A password or token, which {@link #toString} never shows. If it comes from a file, {@link #readAgain} picks up a new
 * value from that file. Thread-safe.
 */
public final class Secret {
    /** The empty secret, which means that none is set. */
    public static final Secret NONE = new Secret("");

    private static final int LONGEST = 4096;

    private final @Nullable Path file;
    private volatile String value;

    /**
     * Creates a secret without a file.
     *
     * @param value the password or token
     */
    public Secret(String value) {
        this.file = null;
        this.value = value;
    }

    /**
     * Reads a secret from a file, without the byte order mark, the final line ending and blank lines.
     *
     * @throws Unreadable if the file cannot be read, is empty, is too long or is not valid UTF-8
     */
    Secret(Path file) throws Unreadable {
        this.file = file;
        this.value = read(file);
    }

    private static String read(Path file) throws Unreadable {
        byte[] bytes = FileContent.read(file);
        String text;
        try {
            // Spaces on the secret's own line may be part of it.
            text = FileContent.decode(bytes)
                    .lines()
                    .filter(line -> !line.isBlank())
                    .collect(Collectors.joining("\n"));
        } catch (IOException undecodable) {
            throw new Unreadable(file, "is not valid UTF-8; save it as UTF-8");
        }
        if (bytes.length > LONGEST || text.isEmpty()) {
            throw new Unreadable(file, text.isEmpty() ? "is empty" : "is longer than " + LONGEST + " bytes");
        }
        return text;
    }

    /** {@return the value that was read last} */
    public String value() {
        return value;
    }

    /**
     * Reads the secret's file again, if it has one. Blocks.
     *
     * @return the current value
     * @throws UncheckedIOException if the file cannot be read, is empty, is too long or is not valid UTF-8
     */
    public String readAgain() {
        if (file != null) {
            try {
                value = read(file);
            } catch (Unreadable e) {
                throw new UncheckedIOException(e);
            }
        }
        return value;
    }

    /** Changes the value in place, so that everything that holds this secret uses the new one. */
    void replaceWith(Secret next) {
        value = next.value;
    }

    /** {@return whether the value is not empty} */
    public boolean present() {
        return !value.isEmpty();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Secret secret && value.equals(secret.value);
    }

    @Override
    public int hashCode() {
        return value.hashCode();
    }

    @Override
    public String toString() {
        return present() ? "***" : "";
    }
}
