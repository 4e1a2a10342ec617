package io.github.indexercoordinator.trigger;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** Any Redis client can publish triggers, so the parser must handle arbitrary input. */
@Tag("slow")
class TriggerFuzzTest {
    private final TriggerParser parser = new TriggerParser(new KnownJobs(List.of("price", "stock")));

    @FuzzTest
    void anyNonBlankMessageIsParsedOrRejected(byte[] message) {
        ParsedTriggers parsed = parser.parse(new String(message, StandardCharsets.UTF_8), "redis");
        if (parsed.triggers().isEmpty()
                && parsed.rejections().isEmpty()
                && !new String(message, StandardCharsets.UTF_8).isBlank()) {
            throw new AssertionError("lost without a word");
        }
    }
}
