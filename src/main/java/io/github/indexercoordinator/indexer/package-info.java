/** Deprecated adapters that keep the embedding classes of the first release available under their old names. */
@NullMarked
package io.github.indexercoordinator.indexer;

import org.jspecify.annotations.NullMarked;
