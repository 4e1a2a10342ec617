package io.github.indexercoordinator.log;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import io.github.indexercoordinator.testing.LogCapture;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.slf4j.event.KeyValuePair;

/** Tests how a log entry is encoded as one line. */
class LineEncoderTest {
    private static final String HOSTILE = "a\nb\r\t\"c\" \\ \u001b[31m \u0085 \u2028 \u202e ä 😀";

    @Test
    void logfmtQuotesValuesOnlyWhenNecessary() {
        assertEquals(
                "ts=2026-11-30T12:00:00.000Z level=info msg=\"lock won\" indexer=price n=3 empty=\"\" none=null"
                        + " a_b=\"x=y\"\n",
                line(
                        "logfmt",
                        event("lock won", Level.INFO, null),
                        pair("indexer", "price"),
                        pair("n", 3),
                        pair("empty", ""),
                        pair("none", null),
                        pair("a b", "x=y")));
    }

    @Test
    void jsonLogKeepsNumbersAndBooleansUnquoted() {
        assertEquals(
                "{\"ts\":\"2026-11-30T12:00:00.000Z\",\"level\":\"warn\",\"msg\":\"m\",\"n\":1.5,\"b\":true,"
                        + "\"none\":null,\"nan\":\"NaN\"}\n",
                line(
                        "json",
                        event("m", Level.WARN, null),
                        pair("n", 1.5),
                        pair("b", true),
                        pair("none", null),
                        pair("nan", Double.NaN)));
    }

    @Test
    void logfmtEscapesControlCharactersAndStaysOnOneLine() {
        String escaped = "\"a\\nb\\r\\t\\\"c\\\" \\\\ \\u001b[31m \\u0085 \\u2028 \\u202e ä 😀\"";
        assertEquals(
                "ts=2026-11-30T12:00:00.000Z level=info msg=" + escaped + " k=" + escaped + "\n",
                line("logfmt", event(HOSTILE, Level.INFO, null), pair("k", HOSTILE)));
    }

    @Test
    void controlCharactersSurviveAJsonLogRoundTrip() {
        JsonObject json = new JsonObject(line("json", event(HOSTILE, Level.INFO, null), pair(HOSTILE, HOSTILE)));
        assertEquals(HOSTILE, json.getString("msg"));
        assertEquals(HOSTILE, json.getString(HOSTILE));
    }

    @Test
    void invisibleCharacterAboveTheBasicPlaneIsEscapedAsASurrogatePair() {
        String tagged = "a" + Character.toString(0xe0041);

        assertThat(line("logfmt", event(tagged, Level.INFO, null))).endsWith(" msg=\"a\\udb40\\udc41\"\n");
        String json = line("json", event(tagged, Level.INFO, null));
        assertThat(json).doesNotContain(tagged);
        assertThat(new JsonObject(json).getString("msg")).isEqualTo(tagged);
    }

    @Test
    void loggedExceptionIncludesItsCauses() {
        Exception error = new IllegalStateException("no answer", new IOException());
        assertEquals(
                "ts=2026-11-30T12:00:00.000Z level=warn msg=m k=v error=\"java.lang.IllegalStateException: no answer;"
                        + " caused by java.io.IOException\"\n",
                line("logfmt", event("m", Level.WARN, error), pair("k", "v")));
    }

    @Test
    void errorLevelIncludesTheStackTrace() {
        String line = line("json", event("m", Level.ERROR, new IOException("gone")));
        assertEquals(1, line.lines().count());
        assertTrue(new JsonObject(line).getString("stack").contains("errorLevelIncludesTheStackTrace"));
    }

    @Test
    void warningAboutABlockedThreadHasThatThreadsStack() {
        Vertx vertx = Vertx.vertx(new VertxOptions()
                .setBlockedThreadCheckInterval(10)
                .setMaxWorkerExecuteTime(1)
                .setWarningExceptionTime(1));
        try (LogCapture log = new LogCapture("ROOT")) {
            answer(vertx.executeBlocking(() -> blockUntilTheStackIsLogged(log)));
        } finally {
            answer(vertx.close());
        }
    }

    private static boolean blockUntilTheStackIsLogged(LogCapture log) throws Exception {
        LineEncoder encoder = new LineEncoder();
        eventually(
                "a line names this method",
                () -> log.events().stream()
                        .map(event -> new String(encoder.encode(event), StandardCharsets.UTF_8))
                        .anyMatch(line -> line.contains("blockUntilTheStackIsLogged")));
        return true;
    }

    private static String line(String format, LoggingEvent event, KeyValuePair... pairs) {
        LineEncoder encoder = new LineEncoder();
        encoder.setFormat(format);
        event.setKeyValuePairs(List.of(pairs));
        return new String(encoder.encode(event), StandardCharsets.UTF_8);
    }

    private static LoggingEvent event(String message, Level level, @Nullable Throwable error) {
        var logger = new LoggerContext().getLogger("test");
        LoggingEvent event = new LoggingEvent("test", logger, level, message, error, null);
        event.setInstant(Instant.parse("2026-11-30T12:00:00Z"));
        return event;
    }

    private static KeyValuePair pair(String key, @Nullable Object value) {
        return new KeyValuePair(key, value);
    }
}
