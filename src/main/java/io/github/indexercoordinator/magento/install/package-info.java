/** Reads a shop's {@code env.php}, modules, indexer declarations and database. Start with {@code DeclaredIndexers}. */
@NullMarked
package io.github.indexercoordinator.magento.install;

import org.jspecify.annotations.NullMarked;
