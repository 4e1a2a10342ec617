/**
 * Runs the unchanged production lock classes in virtual time. Nodes, stores, connections, triggers and faults are
 * simulated. {@link io.github.indexercoordinator.simulation.Plan} lists the steps of one seed, and
 * {@link io.github.indexercoordinator.simulation.Checker} checks its invariants.
 */
@NullMarked
package io.github.indexercoordinator.simulation;

import org.jspecify.annotations.NullMarked;
