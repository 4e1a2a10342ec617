package io.github.indexercoordinator.project;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.MarkdownPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that each folder of the PHP package uses only the folders listed below it in docs/internals/magento.md. */
final class PhpLayersTest {
    private static final Path SOURCES = Path.of("src/main/resources/magento");
    private static final Pattern TABLE_ROW = Pattern.compile("(?m)^\\| `(\\w+)` \\|");
    private static final Pattern REFERENCE = Pattern.compile("IndexerCoordinator\\\\Cron\\\\(\\w+)");

    @Test
    void phpFolderUsesOnlyTheFoldersBelowIt() throws IOException {
        MarkdownPage page = MarkdownPage.read(Path.of("docs/internals/magento.md"));
        List<String> layers = find(TABLE_ROW, page.section("The PHP package").text());

        assertThat(list(SOURCES))
                .filteredOn(Files::isDirectory)
                .map(folder -> folder.getFileName().toString())
                .containsExactlyInAnyOrderElementsOf(layers);
        for (int layer = 0; layer < layers.size(); layer++) {
            for (Path file : list(SOURCES.resolve(layers.get(layer)))) {
                assertThat(find(REFERENCE, Files.readString(file)))
                        .as("the folders that %s uses", file)
                        .isSubsetOf(layers.subList(layer, layers.size()));
            }
        }
    }

    private static List<String> find(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }

    private static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        }
    }
}
