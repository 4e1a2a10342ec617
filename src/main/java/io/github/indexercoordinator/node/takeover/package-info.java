/**
 * Frees a crashed node's locks before they expire. {@code ActiveRuns} keeps a file for each run in progress. After a
 * restart, {@link io.github.indexercoordinator.node.takeover.EarlyTakeover} reads these files, and each {@code
 * OrphanedRun} proves that its work has ended.
 */
@NullMarked
package io.github.indexercoordinator.node.takeover;

import org.jspecify.annotations.NullMarked;
