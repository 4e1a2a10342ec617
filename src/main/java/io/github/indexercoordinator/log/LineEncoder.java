package io.github.indexercoordinator.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.encoder.EncoderBase;
import io.github.indexercoordinator.config.PrintableText;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map.Entry;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.KeyValuePair;

/**
 * Encodes each log message as one line. The fields are {@code ts} (UTC), {@code level}, {@code msg}, the key-value
 * pairs of SLF4J's fluent API, and {@code error} for an exception. At level ERROR, {@code stack} follows. A Logback
 * configuration file can use this encoder and set its {@code format} property.
 */
public final class LineEncoder extends EncoderBase<ILoggingEvent> {
    /** This logger's warnings also get a {@code stack} field, because it shows where the thread is blocked. */
    private static final String BLOCKED_THREADS = "io.vertx.core.impl.BlockedThreadChecker";

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "yyyy-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    private static final byte[] NOTHING = {};
    private static final int USUAL_LENGTH = 256;

    private Format format = Format.LOGFMT;
    private Function<Level, String> prefix = level -> "";

    /** Cached, because formatting a time is slow and a job can print hundreds of lines in one millisecond. */
    private volatile Timestamp lastTimestamp = Timestamp.of(0);

    private record Timestamp(long millis, String text) {
        static Timestamp of(long millis) {
            return new Timestamp(millis, TIME.format(Instant.ofEpochMilli(millis)));
        }
    }

    /** Sets the format: {@code logfmt}, which is the default, or {@code json}. */
    public void setFormat(String name) {
        format = Format.valueOf(name.toUpperCase(Locale.ROOT));
    }

    /** Sets the text that precedes each line, by its level. */
    public void setPrefix(Function<Level, String> prefix) {
        this.prefix = prefix;
    }

    @Override
    public byte[] encode(ILoggingEvent event) {
        StringBuilder line = new StringBuilder(USUAL_LENGTH).append(prefix.apply(event.getLevel()));
        format.append(line, fields(event));
        return line.append('\n').toString().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public byte[] headerBytes() {
        return NOTHING;
    }

    @Override
    public byte[] footerBytes() {
        return NOTHING;
    }

    private String timestamp(long millis) {
        Timestamp timestamp = lastTimestamp;
        if (timestamp.millis() != millis) {
            timestamp = Timestamp.of(millis);
            lastTimestamp = timestamp;
        }
        return timestamp.text();
    }

    private List<Entry<String, @Nullable Object>> fields(ILoggingEvent event) {
        List<Entry<String, @Nullable Object>> fields = new ArrayList<>();
        fields.add(field("ts", timestamp(event.getTimeStamp())));
        fields.add(field("level", event.getLevel().toString().toLowerCase(Locale.ROOT)));
        fields.add(field("msg", event.getFormattedMessage()));
        for (KeyValuePair pair : Objects.requireNonNullElse(event.getKeyValuePairs(), List.<KeyValuePair>of())) {
            fields.add(field(pair.key, pair.value));
        }
        addError(fields, event);
        return fields;
    }

    private static void addError(List<Entry<String, @Nullable Object>> fields, ILoggingEvent event) {
        IThrowableProxy error = event.getThrowableProxy();
        if (error == null) {
            return;
        }
        fields.add(field("error", chain(error)));
        if (event.getLevel().isGreaterOrEqual(Level.ERROR) || BLOCKED_THREADS.equals(event.getLoggerName())) {
            fields.add(field("stack", ThrowableProxyUtil.asString(error)));
        }
    }

    private static String chain(IThrowableProxy error) {
        IThrowableProxy cause = error.getCause();
        String own =
                error.getMessage() == null ? error.getClassName() : error.getClassName() + ": " + error.getMessage();
        return cause == null || error.isCyclic() ? own : own + "; caused by " + chain(cause);
    }

    private static Entry<String, @Nullable Object> field(String key, @Nullable Object value) {
        return new SimpleImmutableEntry<>(key, value);
    }

    /** A format that writes fields as a single line, even if their values contain line breaks. */
    private enum Format {
        /** {@code key=value} pairs, with values quoted where necessary. */
        LOGFMT {
            @Override
            void append(StringBuilder line, List<Entry<String, @Nullable Object>> fields) {
                String separator = "";
                for (Entry<String, @Nullable Object> field : fields) {
                    line.append(separator)
                            .append(key(field.getKey()))
                            .append('=')
                            .append(logfmtValue(field.getValue()));
                    separator = " ";
                }
            }
        },
        /** One JSON object, in which numbers and booleans keep their types. */
        JSON {
            @Override
            void append(StringBuilder line, List<Entry<String, @Nullable Object>> fields) {
                String separator = "{";
                for (Entry<String, @Nullable Object> field : fields) {
                    line.append(separator)
                            .append(quoted(field.getKey()))
                            .append(':')
                            .append(json(field.getValue()));
                    separator = ",";
                }
                line.append('}');
            }
        };

        private static final Pattern INVALID_KEY_CHARACTER = Pattern.compile("[^A-Za-z0-9_.-]");
        private static final Pattern JSON_NUMBER = Pattern.compile("-?(0|[1-9][0-9]*)(\\.[0-9]+)?([eE][+-]?[0-9]+)?");

        /** Appends the fields in their order, without a line break at the end. */
        abstract void append(StringBuilder line, List<Entry<String, @Nullable Object>> fields);

        /**
         * Replaces the characters that a key must not contain. Most keys are lowercase words, which skip the regular
         * expression.
         */
        private static String key(String name) {
            for (int i = 0; i < name.length(); i++) {
                char c = name.charAt(i);
                if (c < 'a' || c > 'z') {
                    return INVALID_KEY_CHARACTER.matcher(name).replaceAll("_");
                }
            }
            return name;
        }

        private static String logfmtValue(@Nullable Object value) {
            String text = String.valueOf(value);
            for (int i = 0; i < text.length(); i++) {
                char c = text.charAt(i);
                if (c == ' ' || c == '=' || !isPlainAscii(c)) {
                    return quoted(text);
                }
            }
            return text.isEmpty() ? quoted(text) : text;
        }

        private static boolean isPlainAscii(char c) {
            return c >= ' ' && c <= '~' && c != '"' && c != '\\';
        }

        private static String json(@Nullable Object value) {
            String text = String.valueOf(value);
            boolean number =
                    value instanceof Number && JSON_NUMBER.matcher(text).matches();
            return number || value instanceof Boolean || value == null ? text : quoted(text);
        }

        /**
         * Quotes text so that it is valid in both JSON and logfmt. Escapes the characters that a terminal would
         * interpret or that would break the line.
         */
        private static String quoted(String text) {
            return '"' + PrintableText.escaped(text.replace("\\", "\\\\").replace("\"", "\\\""), Format::escape) + '"';
        }

        /** JSON escapes a character above U+FFFF as a surrogate pair. */
        private static String escape(int character) {
            return switch (character) {
                case '\n' -> "\\n";
                case '\r' -> "\\r";
                case '\t' -> "\\t";
                default ->
                    Character.toString(character)
                            .chars()
                            .mapToObj("\\u%04x"::formatted)
                            .collect(Collectors.joining());
            };
        }
    }
}
