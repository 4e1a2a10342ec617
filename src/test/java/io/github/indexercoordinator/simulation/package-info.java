/**
 * Runs the unchanged production lock classes in virtual time. Nodes, stores, connections, triggers and faults are
 * simulated from one random seed. {@link io.github.indexercoordinator.simulation.Schedule} runs one seed, and
 * {@link io.github.indexercoordinator.simulation.Checker} checks its invariants.
 */
@NullMarked
package io.github.indexercoordinator.simulation;

import org.jspecify.annotations.NullMarked;
