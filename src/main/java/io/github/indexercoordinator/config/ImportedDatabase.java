package io.github.indexercoordinator.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * The database settings that a configuration took from Magento's {@code env.php}, and the means to read them again.
 *
 * @param root the Magento root directory; symlinks are not resolved
 * @param found the installation as it was when the configuration was loaded
 * @param paths those of {@code mysql.uri}, {@code mysql.password} and {@code mysql.table} that {@code env.php}
 *     determines, because the configuration does not override them
 * @param secrets the secrets in {@code env.php} at the last load or reload
 */
record ImportedDatabase(Installations reader, Path root, Installation found, Set<String> paths, List<Secret> secrets) {
    ImportedDatabase withSecrets(List<Secret> reloaded) {
        return new ImportedDatabase(reader, root, found, paths, reloaded);
    }

    boolean supplies(Key<?> key) {
        return paths.contains(key.path());
    }
}
