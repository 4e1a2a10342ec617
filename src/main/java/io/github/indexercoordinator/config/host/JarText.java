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

/**
 * Reads the files of {@code src/main/resources}. The build puts them below this class's package, because a merged jar
 * also has the files of the application that embeds the node, such as its own {@code sql/schema.sql}.
 */
public final class JarText {
    /**
     * The resources' directory. It is relative to the package, so that it is still found after a build tool has
     * relocated the package.
     */
    private static final String FILES = "files";

    private static final String OWN_FILE = JarText.class.getSimpleName() + ".class";

    private JarText() {}

    /**
     * Reads a whole file as UTF-8.
     *
     * @param path from the root of the resources, such as {@code /guard/guard.sh}
     * @throws IllegalStateException if the jar has no such file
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
     * Opens a file.
     *
     * @throws FileNotFoundException if the jar has no such file
     */
    public static InputStream open(String path) throws IOException {
        return url(FILES + path).openStream();
    }

    /**
     * The files in a folder and its subfolders, sorted, and relative to it.
     *
     * @param folder from the top of the resources, with a slash at both ends
     */
    public static List<String> list(String folder) {
        try {
            // A jar need not have entries for its folders.
            if (url(OWN_FILE).openConnection() instanceof JarURLConnection jar) {
                String start = jar.getEntryName().replace(OWN_FILE, FILES + folder);
                return jar.getJarFile().stream()
                        .filter(entry -> !entry.isDirectory() && entry.getName().startsWith(start))
                        .map(entry -> entry.getName().substring(start.length()))
                        .sorted()
                        .toList();
            }
            Path directory = Path.of(URI.create(url(FILES + folder).toString()));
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

    private static URL url(String relativePath) throws FileNotFoundException {
        URL url = JarText.class.getResource(relativePath);
        if (url == null) {
            throw new FileNotFoundException(relativePath + " is missing from the jar");
        }
        return url;
    }
}
