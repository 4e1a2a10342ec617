package io.github.indexercoordinator.event;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;
import org.slf4j.event.DefaultLoggingEvent;
import org.slf4j.event.KeyValuePair;
import org.slf4j.event.Level;
import org.slf4j.event.LoggingEvent;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.DefaultLoggingEventBuilder;
import org.slf4j.spi.LoggingEventBuilder;
import org.slf4j.spi.NOPLoggingEventBuilder;

/**
 * Builds a log entry with key-value pairs. The standalone program prints the pairs as fields. An embedding
 * application's log layout may omit them, so in an embedded node the message itself starts with the job's name and ends
 * with the other pairs.
 *
 * <p>Use this class for all logging while a lock is held, because it never throws. If the logging backend fails, the
 * entry goes to standard error.
 */
public final class LogLine extends DefaultLoggingEventBuilder {
    /** Marks a line of a job's output. A log that cannot keep up drops these lines first. */
    public static final Marker JOB_OUTPUT = MarkerFactory.getMarker("JOB_OUTPUT");

    private static final String JOB = "indexer";

    /** Static, because the logging backend is also shared by the whole process. */
    private static volatile boolean standalone;

    private LogLine(Logger logger, Level level) {
        super(logger, level);
    }

    /**
     * Selects the standalone log format for this process: key-value pairs are no longer copied into messages. Users
     * parse that log, so its messages must not change.
     */
    public static void useInStandaloneProgram() {
        standalone = true;
    }

    /** Whether each message must be clear without its key-value pairs. */
    public static boolean mustStandAlone() {
        return !standalone;
    }

    public static LoggingEventBuilder at(Logger logger, Level level) {
        return isEnabled(logger, level) ? new LogLine(logger, level) : NOPLoggingEventBuilder.singleton();
    }

    private static boolean isEnabled(Logger logger, Level level) {
        try {
            return logger.isEnabledForLevel(level);
        } catch (RuntimeException | Error brokenFilter) {
            return level.toInt() >= Level.INFO.toInt();
        }
    }

    @Override
    protected void log(LoggingEvent event) {
        if (mustStandAlone()) {
            ((DefaultLoggingEvent) event).setMessage(withPairs(event));
        }
        try {
            super.log(event);
        } catch (RuntimeException | Error brokenLog) {
            String sentence = mustStandAlone() ? event.getMessage() : withPairs(event);
            System.err.println("indexer-coordinator: " + event.getLevel() + " "
                    + MessageFormatter.basicArrayFormat(sentence, event.getArgumentArray())
                    + " [the log failed: " + brokenLog + "]");
            Optional.ofNullable(event.getThrowable()).ifPresent(cause -> cause.printStackTrace(System.err));
        }
    }

    private static String withPairs(LoggingEvent event) {
        List<KeyValuePair> pairs = Objects.requireNonNullElse(event.getKeyValuePairs(), List.of());
        String job = pairs.stream()
                .filter(pair -> pair.key.equals(JOB))
                .map(pair -> pair.value + ": ")
                .collect(Collectors.joining());
        String details = pairs.stream()
                .filter(pair -> !pair.key.equals(JOB))
                .map(pair -> pair.key + " " + pair.value)
                .collect(Collectors.joining(", "));
        return job + event.getMessage() + (details.isEmpty() ? "" : " (" + details + ")");
    }
}
