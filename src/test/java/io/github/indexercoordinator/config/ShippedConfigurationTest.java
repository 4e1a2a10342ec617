package io.github.indexercoordinator.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.config.yaml.InvalidValueException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the shipped file lists every key with its default, and no other keys. */
class ShippedConfigurationTest {
    private static final Path SHIPPED = Path.of("conf", "coordinator.yaml");
    private static final String EXAMPLE = "my_indexer";
    private static final Set<Key<?>> ADDRESSES = Set.of(Schema.REDIS_URIS, Schema.MYSQL_URI);

    @TempDir
    Path folder;

    @Test
    void shippedFileListsEveryActiveKeyWithItsDefault() throws Exception {
        Document document = ParsedYaml.document(Files.readString(SHIPPED));
        for (Key<?> key : Schema.keys()) {
            if (!key.forIndexers() && !isCommentedOut(key)) {
                assertIsDefault(key, document);
            }
        }
    }

    @Test
    void optionalKeysAreShownInCommentsWithTheirDefaults() throws Exception {
        Document document = ParsedYaml.document(withExamples());
        for (Key<?> key : Schema.keys()) {
            if (isCommentedOut(key) && !ADDRESSES.contains(key)) {
                assertIsDefault(key, document);
            }
        }
        ADDRESSES.forEach(key -> assertTrue(document.values().containsKey(key.path()), key.path()));
    }

    /**
     * An active {@code shell: sh} would suppress warnings, an active {@code waitAfterStart: true} would change the
     * hash, an active {@code onInterrupt: fail} would apply to the indexers, an active {@code discover} or
     * {@code indexCron} would override the default that {@code root} gives it, and older releases reject these job and lock keys.
     */
    private static boolean isCommentedOut(Key<?> key) {
        return key.path()
                .matches("redis\\.(uris|waitAfterStart)|mysql\\..*|lock\\.earlyTakeover|magento\\.(discover|indexCron)"
                        + "|defaults\\.(onInterrupt|shell|envFile|maskFile|warnOnOutput|failures|enabled|description)");
    }

    @Test
    void everyKeyOfAnIndexerIsShownInTheExample() throws Exception {
        Document document = ParsedYaml.document(withExamples());
        Set<String> shown = new TreeSet<>(document.values().keySet());
        shown.removeIf(path -> !path.startsWith("indexers." + EXAMPLE + "."));
        Set<String> known = Schema.keys().stream()
                .filter(Key::forIndexers)
                .map(key -> key.of(EXAMPLE))
                .collect(Collectors.toCollection(TreeSet::new));
        assertEquals(known, shown);
        assertTrue(document.indexers().containsKey("catalog_product_flat"), "examples were put in force");
    }

    @Test
    void shippedFileLoadsWithAndWithoutItsExamples() throws Exception {
        LoadedConfiguration load = new LoadedConfiguration(folder);
        Configuration shipped = load.of(Files.readString(SHIPPED));
        assertEquals(11, shipped.indexers().size());
        assertEquals(14, load.of(withExamples()).indexers().size());
        assertEquals(load.of("").redis(), shipped.redis());
        assertTrue(shipped.mysql().isEmpty());
        assertTrue(load.of(withExamples()).mysql().isPresent());
    }

    private static String withExamples() throws IOException {
        return Files.readString(SHIPPED).replaceAll("(?m)^( *)#(\\S|  +\\w)", "$1$2");
    }

    private static <T> void assertIsDefault(Key<T> key, Document document) throws InvalidValueException {
        assertEquals(key.defaultValue(), ParsedYaml.value(key, document), key.path());
    }
}
