package io.github.indexercoordinator.guard;

import io.github.indexercoordinator.config.Limits;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Splits a stream into lines. A line longer than {@link Limits#LINE_CHARACTERS} characters is delivered in pieces, so
 * that output without line breaks needs only limited memory. Invalid UTF-8 becomes U+FFFD.
 */
public final class OutputLines {
    private static final int MARGIN = 512;
    private static final List<String> DELIMITERS = List.of("\r", " ", "\t", "\"", "'", ",");
    private static final Logger log = LoggerFactory.getLogger(OutputLines.class);

    private final Receiver lines;
    private final StringBuilder line = new StringBuilder();

    /** A consumer of lines that also receives the incomplete line while it is being printed. */
    public interface Receiver extends Consumer<String> {
        /** Receives the text since the last delivered line, each time that this text grows. */
        default void unfinished(String line) {}

        /**
         * Reports that some output could not be copied to this process's standard output. The command may not have
         * noticed.
         */
        default void onCopyLost() {}

        /** How much of an unfinished line can be delivered as a piece without cutting a secret in two. */
        default int maskableLength(String unfinished) {
            return unfinished.length();
        }

        /** Adapts a consumer, which then receives only finished lines. A receiver is returned unchanged. */
        static Receiver of(Consumer<String> lines) {
            return lines instanceof Receiver receiver ? receiver : lines::accept;
        }
    }

    public OutputLines(Consumer<String> lines) {
        this.lines = Receiver.of(lines);
    }

    /** Delivers a text as complete lines. */
    public void print(String text) {
        take(text.endsWith("\n") ? text : text + "\n");
    }

    /** Reads the stream until it ends or is closed. An exception from {@link Receiver#accept} loses only that line. */
    void drain(InputStream stream) {
        char[] buffer = new char[Limits.LINE_CHARACTERS];
        try (Reader reader = new InputStreamReader(stream, StandardCharsets.UTF_8)) {
            for (int length = reader.read(buffer); length >= 0; length = reader.read(buffer)) {
                take(new String(buffer, 0, length));
                if (!line.isEmpty()) {
                    lines.unfinished(line.toString());
                }
            }
        } catch (IOException e) {
            log.debug("The output of a command ended: {}", e.getMessage());
        }
        if (line.length() > 0) {
            deliver(line.length());
        }
    }

    private void take(String text) {
        int start = 0;
        for (int end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', start)) {
            append(text.substring(start, end));
            deliver(line.length());
            start = end + 1;
        }
        append(text.substring(start));
    }

    /** Extends the unfinished line, and delivers pieces while it is too long. */
    private void append(String text) {
        for (int start = 0; start < text.length(); ) {
            int end = Math.min(text.length(), start + Math.max(1, Limits.LINE_CHARACTERS + 1 - line.length()));
            line.append(text.substring(start, end));
            cut();
            start = end;
        }
    }

    private void cut() {
        if (line.length() > Limits.LINE_CHARACTERS) {
            int preferred = endOfPiece();
            int maskable = lines.maskableLength(line.substring(0, preferred));
            int end = maskable > 0 ? maskable : preferred;
            // Do not split a surrogate pair.
            deliver(Character.isHighSurrogate(line.charAt(end - 1)) ? end - 1 : end);
        }
    }

    /** Prefers a nearby delimiter, so that words and the updates of a progress bar stay whole. */
    private int endOfPiece() {
        int start = Limits.LINE_CHARACTERS - MARGIN;
        String margin = line.substring(start, Limits.LINE_CHARACTERS);
        for (String delimiter : DELIMITERS) {
            int at = margin.lastIndexOf(delimiter);
            if (at > 0) {
                return start + at + 1;
            }
        }
        return Limits.LINE_CHARACTERS;
    }

    private void deliver(int length) {
        String text = line.substring(0, length);
        line.delete(0, length);
        try {
            lines.accept(text);
        } catch (RuntimeException | Error e) {
            log.warn("A line of output was lost", e);
        }
    }
}
