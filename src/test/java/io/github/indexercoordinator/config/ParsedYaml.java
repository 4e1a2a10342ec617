package io.github.indexercoordinator.config;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.yaml.InvalidValueException;
import io.github.indexercoordinator.config.yaml.Place;
import java.nio.file.Path;
import java.util.Map;

/** Parses YAML according to the schema, without environment variables. */
final class ParsedYaml {
    private ParsedYaml() {}

    static Document document(String text) throws ConfigurationException {
        Document document = Document.empty(Place.file(Path.of("test.yaml")));
        Faults faults = new Faults();
        new YamlSource(document, new Substitution(Map.of()), faults, Purpose.NODE)
                .read(text, ExpandedSize.ofProcess(Purpose.NODE, Map.of()));
        assertThat(faults.isEmpty()).as("the file has no faults").isTrue();
        return document;
    }

    /** Returns the value of a key, which the document must contain. */
    static <T> T value(Key<T> key, Document document) throws InvalidValueException {
        return key.type().read(requireNonNull(document.values().get(key.path()), key.path()));
    }

    /** Parses YAML text as a value of the given key. */
    static <T> T value(Key<T> key, String written) throws ConfigurationException, InvalidValueException {
        String nested = "{" + key.path().replace(".", ": {") + ": " + written;
        return value(key, document(nested + "}".repeat(key.path().split("\\.", -1).length)));
    }
}
