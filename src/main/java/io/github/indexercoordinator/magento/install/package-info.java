/**
 * What a shop consists of: its {@code env.php}, modules, indexer declarations and database. Start with {@code
 * DeclaredIndexers}.
 */
@NullMarked
package io.github.indexercoordinator.magento.install;

import org.jspecify.annotations.NullMarked;
