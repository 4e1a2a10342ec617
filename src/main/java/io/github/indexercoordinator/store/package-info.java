/**
 * Connects to the lock stores that a configuration names. Start with {@link
 * io.github.indexercoordinator.store.StoreConnections}, which nodes and commands both use.
 */
@NullMarked
package io.github.indexercoordinator.store;

import org.jspecify.annotations.NullMarked;
