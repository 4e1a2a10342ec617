package io.github.indexercoordinator.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The files that real nodes of earlier releases have written. */
public final class Recordings {
    private Recordings() {}

    /** The file with this name from each release that has recorded one. Fails if there is none. */
    public static List<Path> named(String name) throws IOException {
        try (Stream<Path> releases = Files.list(Path.of("src/test/releases"))) {
            List<Path> files = releases.map(release -> release.resolve(name))
                    .filter(Files::exists)
                    .sorted()
                    .toList();
            assertThat(files).as("recordings of %s", name).isNotEmpty();
            return files;
        }
    }
}
