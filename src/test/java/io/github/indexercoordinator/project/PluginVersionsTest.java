package io.github.indexercoordinator.project;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Path;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.Document;

final class PluginVersionsTest {
    @ParameterizedTest
    @ValueSource(strings = {"pom.xml", "src/packaging/pom.xml", "docs/examples/embedding/pom.xml"})
    void updatesScriptCoversEveryPluginVersion(String file) throws Exception {
        Document pom = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new File(file));
        String withLiteralVersion = "//plugin[version[not(starts-with(., '${'))]]/artifactId";

        assertThat(XPathFactory.newInstance().newXPath().evaluate(withLiteralVersion, pom))
                .as("a plugin whose version must become a property")
                .isEmpty();
        assertThat(Path.of("scripts/updates")).content().contains("list_updates " + file);
    }
}
