package io.github.indexercoordinator.magento.install;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;

/** The web server's user can write env.php. */
class PhpArrayFuzzTest {
    @FuzzTest
    void itIsReadAsFarAsItIsPlain(byte[] file) {
        assertNotNull(PhpArrayReader.read(new String(file, StandardCharsets.UTF_8)));
    }
}
