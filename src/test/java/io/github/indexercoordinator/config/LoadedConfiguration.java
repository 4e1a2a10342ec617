package io.github.indexercoordinator.config;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.testing.UnusedRedis;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Writes a configuration file to a test directory and loads it. A file without a Redis address gets {@link UnusedRedis}.
 * Error messages are returned without the directory's path.
 */
final class LoadedConfiguration {
    private final Path folder;
    private final Installations installations;

    LoadedConfiguration(Path folder) {
        this(folder, (root, discover) -> {
            throw new InstallationException("there is no Magento in this test");
        });
    }

    LoadedConfiguration(Path folder, Installations installations) {
        this.folder = folder;
        this.installations = installations;
    }

    Configuration of(String yaml) {
        return of(yaml, Map.of());
    }

    Configuration of(String yaml, Map<String, String> environment) {
        try {
            return loader(yaml, environment).load(write("c.yaml", yaml));
        } catch (ConfigurationException e) {
            throw new AssertionError(e.getMessage(), e);
        }
    }

    Configuration asClient(String yaml, Map<String, String> environment) throws ConfigurationException {
        return loader(yaml, environment).load(write("c.yaml", yaml), Purpose.CLIENT);
    }

    /** A file with the job {@code a}, which has this shell line and these further keys. A ⏎ is a line break. */
    static String job(String line, String keys) {
        return "jobs:\n  a:\n    command: |-\n" + line.replace('⏎', '\n').indent(6)
                + keys.replace('⏎', '\n').indent(4);
    }

    /** Loads the file and returns the given job, which must exist. */
    IndexerSettings indexer(String id, String yaml, Map<String, String> environment) {
        return requireNonNull(of(yaml, environment).indexers().get(id), id);
    }

    IndexerSettings indexer(String id, String yaml) {
        return indexer(id, yaml, Map.of());
    }

    List<String> faultsOf(String yaml) {
        return faultsOf(yaml, Map.of());
    }

    List<String> faultsOf(String yaml, Map<String, String> environment) {
        Path file = write("c.yaml", yaml);
        ConfigurationException thrown = assertThrows(
                ConfigurationException.class, () -> loader(yaml, environment).load(file));
        return thrown.faults().stream()
                .map(fault -> fault.replace(folder + "/", ""))
                .toList();
    }

    @CanIgnoreReturnValue
    Path write(String name, String text) {
        try {
            return Files.writeString(folder.resolve(name), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ConfigurationLoader loader(String yaml, Map<String, String> environment) {
        return new ConfigurationLoader(
                UnusedRedis.unlessSetIn(yaml, environment), folder, List.of(), () -> "host one", installations);
    }
}
