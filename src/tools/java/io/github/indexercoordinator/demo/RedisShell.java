package io.github.indexercoordinator.demo;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.testing.RespConnection;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Sends Redis commands, and prints them and their replies in the style of {@code redis-cli}. */
final class RedisShell implements AutoCloseable {
    private final RespConnection connection;
    private final Narrator narrator;

    RedisShell(RespConnection connection, Narrator narrator) {
        this.connection = connection;
        this.narrator = narrator;
    }

    /** Sends a command, prints it and its reply, and returns the reply. */
    @CanIgnoreReturnValue
    @Nullable
    Object show(String... command) throws IOException {
        narrator.redis("redis> " + String.join(" ", command));
        Object answer = connection.command(command);
        narrator.redis(printed(answer));
        return answer;
    }

    /** Sends a command without printing anything. Returns the reply as text, or empty for nil. */
    String quietly(String... command) throws IOException {
        return Objects.toString(connection.command(command), "");
    }

    private static String printed(@Nullable Object answer) {
        if (answer instanceof List<?> items) {
            return IntStream.range(0, items.size())
                    .mapToObj(i -> "%2d) %s".formatted(i + 1, printed(items.get(i))))
                    .collect(Collectors.joining("\n"));
        }
        return answer instanceof Long number ? "(integer) " + number : answer == null ? "(nil)" : "\"" + answer + "\"";
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
