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
    void configurationRecordGainsNoNewComponent() {
        assertThat(Configuration.class.getRecordComponents().length)
                .as("components of Configuration; add a method that calls settings.get(KEY) instead")
                .isEqualTo(22);
    }

    @Test
    void everyDeclaredKeyIsLoaded() {
        Configuration configuration = new LoadedConfiguration(folder).of("door: { socket: s }\nindexers: { a: {} }");

        assertThat(configuration.settings().byPath())
                .containsOnlyKeys(Schema.keys().stream()
                        .map(key -> key.forIndexers() ? key.of("a") : key.path())
                        .toList());
    }

    @Test
    void settingIsReadByItsKeyAndDefaultsInAConfigurationBuiltInCode() {
        EffectiveSettings loaded =
                new LoadedConfiguration(folder).of("minNodes: 3").settings();

        assertThat(loaded.get(Schema.MIN_NODES)).isEqualTo(3);
        assertThat(EffectiveSettings.NONE.get(Schema.MIN_NODES)).isZero();
    }
}
