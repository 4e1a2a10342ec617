package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a secret stays masked when only a part of it has been read so far. */
final class UnfinishedSecretTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            'key ',            Zq9/Zq8 Zq7, ' done'
            'key=',            Zq9%2fZq8+Zq7, '&a=1'
            'see mysql://app:', Zunknown,    '@db/shop'
            """)
    void secretThatArrivesInPiecesIsNeverPartlyShown(String before, String secret, String after, @TempDir Path folder) {
        Redactor redactor = new Redactor(new LoadedConfiguration(folder).of(""), Map.of("API_KEY", "Zq9/Zq8 Zq7"));
        String line = before + secret + after + " ";

        for (int arrived = 0; arrived <= line.length(); arrived++) {
            int maskable = redactor.maskableLength(line.substring(0, arrived));
            String pieces = redactor.redact(line.substring(0, maskable)) + redactor.redact(line.substring(maskable));
            assertThat(pieces).as("after %d characters", arrived).doesNotContain("Z");
        }
        assertThat(redactor.maskableLength(line)).isEqualTo(line.length());
        assertThat(redactor.maskableLength("https://app:" + "Z".repeat(1000))).isEqualTo("https".length());
    }
}
