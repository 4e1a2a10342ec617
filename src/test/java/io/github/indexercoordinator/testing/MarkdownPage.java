package io.github.indexercoordinator.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A documentation page. Understands the Markdown that this project uses: # headings, inline links and code blocks. */
public record MarkdownPage(Path file, String text) {
    private static final Pattern FENCED = Pattern.compile("(?ms)^ *```(\\w*)\n(.*?)^ *```$");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)");

    public static MarkdownPage read(Path file) throws IOException {
        return new MarkdownPage(file, Files.readString(file));
    }

    /** The README, followed by the pages under docs/ in alphabetical order. */
    public static List<MarkdownPage> manual() throws IOException {
        List<MarkdownPage> pages = new ArrayList<>(List.of(read(Path.of("README.md"))));
        try (Stream<Path> files = Files.walk(Path.of("docs"))) {
            for (Path file : files.sorted().toList()) {
                if (file.toString().endsWith(".md")) {
                    pages.add(read(file));
                }
            }
        }
        return pages;
    }

    /** The text under a second-level heading. */
    public MarkdownPage section(String heading) {
        return new MarkdownPage(
                file,
                Stream.of(text.split("(?m)^## "))
                        .filter(section -> section.startsWith(heading + "\n"))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError(file + " has no section " + heading)));
    }

    public List<String> codeBlocks(String language) {
        return FENCED.matcher(text)
                .results()
                .filter(block -> block.group(1).equals(language))
                .map(block -> block.group(2))
                .toList();
    }

    /** The lines of all fenced blocks, followed by those of indented blocks. */
    public List<String> codeLines() {
        Stream<String> fenced =
                FENCED.matcher(text).results().flatMap(block -> block.group(2).lines());
        Stream<String> indented = withoutFencedBlocks().lines().filter(line -> line.startsWith("    "));
        return Stream.concat(fenced, indented).toList();
    }

    /** The targets of links and images that have no scheme. */
    public List<String> relativeLinks() {
        return LINK.matcher(withoutFencedBlocks())
                .results()
                .map(link -> link.group(1))
                .filter(target -> !target.matches("[a-z]+:.*"))
                .toList();
    }

    /** The anchors that GitHub derives from the headings. */
    public List<String> anchors() {
        return HEADING.matcher(withoutFencedBlocks())
                .results()
                .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
                .map(heading -> heading.replaceAll("[^\\w -]", "").replace(' ', '-'))
                .toList();
    }

    private String withoutFencedBlocks() {
        return FENCED.matcher(text).replaceAll("");
    }
}
