package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that declaring a setting in {@link Schema} is enough to load it. */
final class SchemaTest {
    @TempDir
    Path folder;

    @Test
    void everyDeclaredKeyIsLoaded() {
        Configuration configuration = new LoadedConfiguration(folder).of("door: { socket: s }\nindexers: { a: {} }");

        assertThat(configuration.settings().byPath())
                .containsOnlyKeys(Schema.keys().stream()
                        .map(key -> key.forIndexers() ? key.of("a") : key.path())
                        .toList());
    }
}
