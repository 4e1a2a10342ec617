/**
 * Reads the stored data of format 1, an older format with separate keys and columns instead of a ledger. Nothing here
 * changes or deletes that data. Start with {@link MigratingStore}.
 */
@NullMarked
package io.github.indexercoordinator.store.migration;

import org.jspecify.annotations.NullMarked;
