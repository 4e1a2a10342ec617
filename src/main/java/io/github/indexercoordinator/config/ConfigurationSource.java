package io.github.indexercoordinator.config;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Loads a configuration. Each call reads the files again, and blocks. */
@FunctionalInterface
public interface ConfigurationSource {
    /**
     * Loads the configuration for running a node.
     *
     * @param file null to search the default locations
     * @return the validated configuration
     * @throws ConfigurationException if there is no file, or it is invalid
     */
    Configuration load(@Nullable Path file) throws ConfigurationException;

    /**
     * Like {@link #load(Path)}, but may tolerate unset environment variables in keys that the purpose does not use.
     *
     * @param file null to search the default locations
     * @param purpose decides in which keys an unset variable is an error
     * @return the validated configuration
     * @throws ConfigurationException if there is no file, or it is invalid
     */
    default Configuration load(@Nullable Path file, Purpose purpose) throws ConfigurationException {
        return load(file);
    }
}
