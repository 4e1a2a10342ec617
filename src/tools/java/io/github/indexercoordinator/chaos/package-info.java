/**
 * The program behind {@code scripts/chaos}, which injects random faults into real nodes and lock stores on one machine.
 */
@NullMarked
package io.github.indexercoordinator.chaos;

import org.jspecify.annotations.NullMarked;
