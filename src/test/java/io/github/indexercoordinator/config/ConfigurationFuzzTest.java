package io.github.indexercoordinator.config;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.github.indexercoordinator.testing.UnusedRedis;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** Checks that any input either loads or is rejected with at least one error message. */
@Tag("slow")
class ConfigurationFuzzTest {
    @FuzzTest
    void anyInputLoadsOrIsRejectedWithAnError(byte[] text) throws Exception {
        Path file = Files.createTempFile("fuzzed", ".yaml");
        try {
            Files.write(file, text);
            assertNotNull(
                    new ConfigurationLoader(UnusedRedis.VARIABLES, file.resolveSibling(""), List.of(), () -> "web1")
                            .load(file));
        } catch (ConfigurationException refused) {
            if (refused.faults().isEmpty()) {
                throw new AssertionError("refused without a reason");
            }
        } finally {
            Files.delete(file);
        }
    }
}
