package io.github.indexercoordinator.lock;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;

/** Others may write into a store what no ledger is. */
@Tag("slow")
class LedgerFuzzTest {
    @FuzzTest
    void whatIsReadIsWrittenAlike(byte[] text) {
        Copy copy = Copy.of(new String(text, StandardCharsets.UTF_8));
        String written = LedgerText.write(copy.ledger(), copy.unknown());
        Copy reread = Copy.of(written);
        if (reread.fault().isPresent() || !reread.ledger().equals(copy.ledger())) {
            throw new AssertionError(written);
        }
    }
}
