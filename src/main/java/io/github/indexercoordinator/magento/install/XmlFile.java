package io.github.indexercoordinator.magento.install;

import io.github.indexercoordinator.config.host.UntrustedFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.XMLConstants;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/**
 * Parses untrusted XML. Document type declarations are rejected, so no entity is expanded and no external resource is
 * fetched.
 */
public final class XmlFile {
    private XmlFile() {}

    /**
     * Parses the file and returns its root element.
     *
     * @throws IOException if the file cannot be read or is not valid XML; the message names the file
     */
    public static Element root(Path file) throws IOException {
        try {
            return builder()
                    .parse(new ByteArrayInputStream(UntrustedFile.bytes(file)))
                    .getDocumentElement();
        } catch (SAXException e) {
            throw new IOException(file + " is not valid Magento XML: " + e.getMessage(), e);
        } catch (ParserConfigurationException e) {
            throw new IllegalStateException("every JVM has this parser", e);
        }
    }

    private static DocumentBuilder builder() throws ParserConfigurationException {
        DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultInstance();
        factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
        factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
        factory.setXIncludeAware(false);
        factory.setExpandEntityReferences(false);
        DocumentBuilder builder = factory.newDocumentBuilder();
        builder.setErrorHandler(new DefaultHandler()); // The default handler prints to standard error.
        return builder;
    }

    /** The child elements with this tag name. */
    public static List<Element> children(Element parent, String name) {
        List<Element> found = new ArrayList<>();
        NodeList nodes = parent.getChildNodes();
        for (int i = 0; i < nodes.getLength(); i++) {
            if (nodes.item(i) instanceof Element element && element.getTagName().equals(name)) {
                found.add(element);
            }
        }
        return found;
    }
}
