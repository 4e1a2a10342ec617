/**
 * Reads snapshots from the stores: {@code FleetReader} once for a command, and {@code FleetMonitor} continuously on
 * every node.
 */
@NullMarked
package io.github.indexercoordinator.fleet.monitor;

import org.jspecify.annotations.NullMarked;
