package io.github.indexercoordinator.config.host;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/** Texts in other languages that the jar has with it. */
public final class JarText {
    private JarText() {}

    /**
     * A whole file.
     *
     * @param path from the top of the class path, {@code /guard/guard.sh}
     * @throws IllegalStateException if it is not there
     */
    public static String read(String path) {
        try (InputStream text = open(path)) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8);
        } catch (FileNotFoundException e) {
            throw new IllegalStateException(path + " is missing from the jar", e);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + path, e);
        }
    }

    /**
     * Opens a file of the jar that contains this class. A class path lookup could find a file of the same name in an
     * application that embeds the node, such as its own {@code /sql/schema.sql}.
     *
     * @throws FileNotFoundException if the jar has no such file
     */
    public static InputStream open(String path) throws IOException {
        String ownPath = "/" + JarText.class.getName().replace('.', '/') + ".class";
        String ownUrl = String.valueOf(JarText.class.getResource(ownPath));
        return URI.create(ownUrl.substring(0, ownUrl.lastIndexOf(ownPath)) + path)
                .toURL()
                .openStream();
    }
}
