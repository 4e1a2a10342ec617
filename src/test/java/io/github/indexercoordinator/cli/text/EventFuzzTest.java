package io.github.indexercoordinator.cli.text;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.github.indexercoordinator.monitor.status.Terminal;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;

/** Any Redis client can publish events, so their text must be safe to print on a terminal. */
@Tag("slow")
class EventFuzzTest {
    @FuzzTest
    void renderedEventContainsNoEscapeCharacter(byte[] message) {
        JsonObject event;
        try {
            event = new JsonObject(new String(message, StandardCharsets.UTF_8));
        } catch (DecodeException unreadable) {
            return;
        }
        String line = Terminal.text(EventText.line(event));
        if (line.indexOf('\u001b') >= 0) {
            throw new AssertionError("it commands the terminal");
        }
    }
}
