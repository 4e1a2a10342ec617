package io.github.indexercoordinator.config;

import java.nio.file.Path;
import java.util.Set;

/**
 * The database settings that a configuration took from Magento's {@code env.php}, and the means to read them again.
 *
 * @param root the shop's directory; symlinks are not resolved
 * @param found the installation when the configuration was loaded
 * @param paths the {@code mysql} keys that the configuration leaves to {@code env.php}
 */
record ImportedDatabase(Installations reader, Path root, Installation found, Set<String> paths) {
    boolean supplies(Key<?> key) {
        return paths.contains(key.path());
    }
}
