package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.host.FileAccess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds the jobs that cannot start on this server because they set no {@code directory} and the default one does not
 * exist.
 */
public final class DefaultDirectory {
    private DefaultDirectory() {}

    /**
     * Returns a warning that names the jobs that cannot start, if there are any. This reads the file system, so it is
     * not part of loading a configuration.
     */
    public static Optional<String> warning(Configuration configuration) {
        return warning(configuration, Path.of(Schema.DIRECTORY_OF_INDEXER.defaultValue()));
    }

    static Optional<String> warning(Configuration configuration, Path directory) {
        String jobs = configuration.indexers().values().stream()
                .filter(NodeProfile.withoutHandlers(configuration.node())::mayRun)
                .filter(job -> !configuration.isLockOnly(job))
                .map(IndexerSettings::id)
                .filter(job -> configuration.settings().usesBuiltIn(job, Schema.DIRECTORY_OF_INDEXER))
                .collect(Collectors.joining(", "));
        try {
            return jobs.isEmpty() || !FileAccess.to(directory).call(() -> Files.notExists(directory))
                    ? Optional.empty()
                    : Optional.of(
                            configuration.file() + ": " + jobs + " would run in the default directory " + directory
                                    + ", which does not exist on this server; set directory in the job or under defaults");
        } catch (FileAccess.NoResponseException hung) {
            return Optional.of(jobs + " cannot start: " + hung.getMessage());
        }
    }
}
