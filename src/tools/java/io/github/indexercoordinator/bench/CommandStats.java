package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.testing.RespConnection;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a Redis server's own count of calls per command. Both a script and the commands that it runs are counted. */
final class CommandStats {
    private static final Pattern LINE = Pattern.compile("cmdstat_([^:]+):calls=(\\d+)");

    private final RespConnection connection;

    CommandStats(RespConnection connection) {
        this.connection = connection;
    }

    void reset() throws IOException {
        if (!"OK".equals(connection.command("CONFIG", "RESETSTAT"))) {
            throw new IOException("CONFIG RESETSTAT was refused");
        }
    }

    /**
     * The calls per command since the reset, except for the {@code CONFIG} and {@code INFO} commands of the
     * measurement.
     */
    Map<String, Integer> calls() throws IOException {
        Matcher lines = LINE.matcher(String.valueOf(connection.command("INFO", "commandstats")));
        Map<String, Integer> calls = new TreeMap<>();
        while (lines.find()) {
            calls.put(lines.group(1), Integer.valueOf(lines.group(2)));
        }
        calls.keySet().remove("config");
        calls.keySet().remove("info");
        return calls;
    }
}
