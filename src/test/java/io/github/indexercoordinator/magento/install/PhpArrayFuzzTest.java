package io.github.indexercoordinator.magento.install;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;

/** Fuzzes the reader, because the web server's user can write {@code env.php}. */
@Tag("slow")
class PhpArrayFuzzTest {
    /** The reader accepts any input without throwing. The directory of the seed inputs is named after this method. */
    @FuzzTest
    void itIsReadAsFarAsItIsPlain(byte[] file) {
        assertNotNull(PhpArrayReader.read(new String(file, StandardCharsets.UTF_8)));
    }
}
