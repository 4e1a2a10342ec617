package io.github.indexercoordinator.config;

import java.nio.file.Path;

/** Reads Magento installations for a {@link ConfigurationLoader}. */
@FunctionalInterface
public interface Installations {
    /**
     * Reads an installation. Blocks on files, and on processes that have a time limit.
     *
     * @param root the directory that contains {@code bin/magento}
     * @param discover whether to find its indexers too
     * @return its settings and indexers
     * @throws InstallationException if it cannot be read
     */
    Installation read(Path root, boolean discover) throws InstallationException;

    /**
     * Like {@link #read}, but finds the indexers only if the installation names a database.
     *
     * @param root the directory that contains {@code bin/magento}
     * @return its settings and indexers
     * @throws InstallationException if it cannot be read
     */
    default Installation readDiscoveringIfDatabase(Path root) throws InstallationException {
        Installation found = read(root, /* discover= */ false);
        return found.database().isPresent() ? read(root, /* discover= */ true) : found;
    }

    /**
     * Reads only the database settings, lock settings and secrets, without starting Magento. A node calls this once a
     * minute, after an edit of {@code env.php}, and on a reload. Blocks.
     *
     * @param root the directory that contains {@code bin/magento}
     * @return the settings that are known now
     * @throws InstallationException if they cannot be read
     */
    default Installation.DatabaseReading readDatabase(Path root) throws InstallationException {
        Installation found = read(root, /* discover= */ false);
        return new Installation.DatabaseReading(
                found.database(),
                /* passwordKnown= */ true,
                found.database().map(known -> found.tablePrefix()),
                found.applicationLock(),
                found.secrets());
    }
}
