package io.github.indexercoordinator.project;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.MarkdownPage;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.Document;

/** Checks that the manual's dependency snippets agree with the build and the examples. */
final class DependencySnippetsTest {
    @Test
    void manualNamesTheVersionsOfTheBuild() throws Exception {
        String library = inPom("/project/version");
        String netty = inPom("/project/properties/netty.version");

        assertThat(snippet("xml")).contains("<version>" + library + "<", "<version>" + netty + "<");
        assertThat(snippet("groovy"))
                .contains(
                        ":indexer-coordinator:" + library + "'",
                        ":netty-bom:" + netty + "'",
                        "ext['netty.version'] = '" + netty + "'");
        assertThat(section().text()).contains("**" + inPom("/project/properties/vertx.version") + "**");
    }

    @ParameterizedTest
    @ValueSource(strings = {"embedding", "spring-boot"})
    void exampleUsesTheMavenSnippet(String example) throws Exception {
        String beforeOwnDependencies = snippet("xml").replaceFirst("</dependencies>\\s*\\z", "");

        assertThat(Files.readString(Path.of("docs/examples", example, "pom.xml")))
                .containsIgnoringWhitespaces(beforeOwnDependencies);
    }

    @Test
    void prometheusVersionIsLeftToTheApplicationsRegistry() throws Exception {
        assertThat(inPom("//*[groupId = 'io.prometheus']/artifactId"))
                .as("a dependency or exclusion that would split an application's Prometheus libraries")
                .isEmpty();
    }

    private static String snippet(String language) throws Exception {
        return section().codeBlocks(language).get(0);
    }

    private static MarkdownPage section() throws Exception {
        return MarkdownPage.read(Path.of("docs/reference/embedding.md")).section("Add the dependency");
    }

    private static String inPom(String path) throws Exception {
        Document pom = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new File("pom.xml"));
        return XPathFactory.newInstance().newXPath().evaluate(path, pom);
    }
}
