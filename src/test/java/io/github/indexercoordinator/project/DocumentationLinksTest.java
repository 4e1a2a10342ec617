package io.github.indexercoordinator.project;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.MarkdownPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("gate")
final class DocumentationLinksTest {
    @Test
    void everyRelativeLinkAndAnchorExists() throws IOException {
        List<MarkdownPage> pages = new ArrayList<>(MarkdownPage.manual());
        for (String file : List.of("CHANGELOG.md", "CONTRIBUTING.md", "src/test/magento/README.md")) {
            pages.add(MarkdownPage.read(Path.of(file)));
        }
        for (MarkdownPage page : pages) {
            assertThat(brokenLinks(page)).as("broken links in %s", page.file()).isEmpty();
        }
    }

    @Test
    void manualLinksOnlyToFilesThatThePackagesContain() throws IOException {
        for (MarkdownPage page : MarkdownPage.manual()) {
            assertThat(page.relativeLinks())
                    .filteredOn(link -> !link.startsWith("#"))
                    .map(link -> page.file().resolveSibling(link).normalize().toString())
                    .as("links in %s", page.file())
                    .allMatch(target -> target.matches("(docs|conf)/.*|(README|CHANGELOG|CONTRIBUTING)\\.md.*"));
        }
    }

    @Test
    void tableOfContentsLinksToEveryPage() throws IOException {
        assertThat(MarkdownPage.manual())
                .map(MarkdownPage::file)
                .filteredOn(file -> !file.endsWith("README.md"))
                .map(file -> Path.of("docs").relativize(file).toString())
                .isNotEmpty()
                .isSubsetOf(MarkdownPage.read(Path.of("docs/README.md")).relativeLinks());
    }

    @Test
    void linkCheckDetectsMissingFilesAndAnchors(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("page.md"), """
                # Add, or `remove`
                [a](#add-or-remove) [b](page.md#comment) ![c](missing.png) [d](https://example.com)
                ```bash
                # comment
                ```
                """);
        assertThat(brokenLinks(MarkdownPage.read(file))).containsExactly("page.md#comment", "missing.png");
    }

    private static List<String> brokenLinks(MarkdownPage page) throws IOException {
        List<String> broken = new ArrayList<>();
        for (String link : page.relativeLinks()) {
            if (!resolves(page.file(), link)) {
                broken.add(link);
            }
        }
        return broken;
    }

    private static boolean resolves(Path source, String link) throws IOException {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? source : source.resolveSibling(parts[0]);
        return Files.exists(target)
                && (parts.length == 1 || MarkdownPage.read(target).anchors().contains(parts[1]));
    }
}
