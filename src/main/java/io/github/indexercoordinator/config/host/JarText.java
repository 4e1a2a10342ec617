package io.github.indexercoordinator.config.host;

import java.io.File;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.JarURLConnection;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Texts in other languages that the jar has with it. */
public final class JarText {
    private static final String OWN_PATH = "/" + JarText.class.getName().replace('.', '/') + ".class";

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
        return url(path).openStream();
    }

    /**
     * The files in a folder and its subfolders, sorted, and relative to it.
     *
     * @param folder from the top of the class path, with a slash at both ends
     */
    public static List<String> list(String folder) {
        try {
            if (url(OWN_PATH).openConnection() instanceof JarURLConnection jar) {
                String start =
                        ("/" + jar.getEntryName()).replace(OWN_PATH, folder).substring(1);
                return jar.getJarFile().stream()
                        .filter(entry -> !entry.isDirectory() && entry.getName().startsWith(start))
                        .map(entry -> entry.getName().substring(start.length()))
                        .sorted()
                        .toList();
            }
            Path directory = Path.of(URI.create(url(folder).toString()));
            try (Stream<Path> files = Files.walk(directory)) {
                return files.filter(Files::isRegularFile)
                        .map(file -> directory.relativize(file).toString().replace(File.separatorChar, '/'))
                        .sorted()
                        .toList();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list " + folder, e);
        }
    }

    private static URL url(String path) throws IOException {
        String ownUrl = String.valueOf(JarText.class.getResource(OWN_PATH));
        return URI.create(ownUrl.substring(0, ownUrl.lastIndexOf(OWN_PATH)) + path)
                .toURL();
    }
}
