package io.github.indexercoordinator.config;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads a configuration, each time anew. Blocks. */
@FunctionalInterface
public interface ConfigurationSource {
    /**
     * Reads it.
     *
     * @param file null: the first of the usual places
     * @throws ConfigurationException if there is none, or it cannot be used
     */
    Configuration load(@Nullable Path file) throws ConfigurationException;

    /** Like {@link #load(Path)}, but may tolerate unset variables in keys that the purpose does not use. */
    default Configuration load(@Nullable Path file, Purpose purpose) throws ConfigurationException {
        return load(file);
    }
}
