package io.github.indexercoordinator.config;

import java.nio.file.Path;
import java.util.Set;

/**
 * The database settings that a configuration took from Magento's {@code env.php}, and the means to read them again.
 *
 * @param root the Magento root directory; symlinks are not resolved
 * @param found the installation as it was when the configuration was loaded
 * @param paths the {@code mysql} keys that the configuration does not set, so that {@code env.php} determines them
 */
record ImportedDatabase(Installations reader, Path root, Installation found, Set<String> paths) {
    boolean supplies(Key<?> key) {
        return paths.contains(key.path());
    }
}
