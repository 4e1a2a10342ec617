package io.github.indexercoordinator.lock;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;

/** Other programs can write arbitrary text into a store. Every ledger read from such text must survive a round trip. */
@Tag("slow")
class LedgerFuzzTest {
    @FuzzTest
    void ledgerReadFromAnyTextSurvivesARoundTrip(byte[] text) {
        Copy copy = Copy.of(new String(text, StandardCharsets.UTF_8));
        String written = LedgerText.write(copy.ledger(), copy.unknown());
        Copy reread = Copy.of(written);
        if (reread.fault().isPresent() || !reread.ledger().equals(copy.ledger())) {
            throw new AssertionError(written);
        }
    }
}
