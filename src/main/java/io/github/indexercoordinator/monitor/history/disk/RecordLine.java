package io.github.indexercoordinator.monitor.history.disk;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.indexercoordinator.event.EventEntry;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * One line of a file that stores runs' events and output summaries: {@code MILLIS RUN TYPE JSON}. A reader can select
 * lines without parsing their JSON, and ignores types that it does not know.
 */
record RecordLine(long millis, String runId, String type, String json) {
    /** The JSON is an event, as it was published. */
    static final String EVENT = "event";
    /** The JSON is an {@link OutputSummary}. */
    static final String OUTPUT = "output";

    /** Parses the text, omitting malformed lines and a last line that a crash or a full disk has truncated. */
    static List<RecordLine> parse(String text) {
        List<RecordLine> lines = new ArrayList<>();
        int start = 0;
        for (int end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', start)) {
            parseLine(text.substring(start, end)).ifPresent(lines::add);
            start = end + 1;
        }
        return lines;
    }

    private static Optional<RecordLine> parseLine(String line) {
        String[] fields = line.split(" ", 4);
        try {
            return fields.length == 4
                    ? Optional.of(new RecordLine(Long.parseLong(fields[0]), fields[1], fields[2], fields[3]))
                    : Optional.empty();
        } catch (NumberFormatException malformed) {
            return Optional.empty();
        }
    }

    static byte[] encode(List<RecordLine> lines) {
        return lines.stream()
                .map(line -> line.millis + " " + line.runId + " " + line.type + " " + line.json + "\n")
                .collect(Collectors.joining())
                .getBytes(UTF_8);
    }

    /** Empty if the line has a different type or is corrupt. */
    Optional<EventEntry> event() {
        try {
            return type.equals(EVENT) ? Optional.of(EventEntry.at(millis, new JsonObject(json))) : Optional.empty();
        } catch (DecodeException corrupt) {
            return Optional.empty();
        }
    }

    /** Empty if the line has a different type or is corrupt. */
    Optional<OutputSummary> summary() {
        return type.equals(OUTPUT) ? OutputSummary.parse(json) : Optional.empty();
    }
}
