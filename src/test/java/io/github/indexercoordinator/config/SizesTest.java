package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.config.yaml.InvalidValueException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SizesTest {
    @ParameterizedTest
    @CsvSource({
        "0, 0, 0",
        "20MB, 20000000, 20MB",
        "1.5 gb, 1500000000, 1500MB",
        "64KiB, 65536, 64KiB",
        "2G, 2000000000, 2GB",
        "7B, 7, 7B"
    })
    void sizeIsParsedAndFormatted(String text, long bytes, String shown) throws Exception {
        assertThat(Sizes.read(text)).isEqualTo(bytes);
        assertThat(Sizes.show(bytes)).isEqualTo(shown);
    }

    @ParameterizedTest
    @ValueSource(strings = {"20", "-1MB", "1.000MB", "MB", "20 m b", "999999999999TB"})
    void ambiguousOrHugeSizeIsRefused(String text) {
        assertThatThrownBy(() -> Sizes.read(text)).isInstanceOf(InvalidValueException.class);
    }
}
