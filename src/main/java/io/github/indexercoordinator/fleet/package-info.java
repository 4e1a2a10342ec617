/**
 * What is wrong in the fleet. {@code FleetReader} reads a {@code FleetSnapshot}, the pure {@code HealthRules} turn it
 * into problems, and {@code FleetMonitor} repeats both on every node. All other packages only render the result.
 */
@NullMarked
package io.github.indexercoordinator.fleet;

import org.jspecify.annotations.NullMarked;
