/**
 * Runs jobs. Each job has one worker verticle, which takes it from trigger to release. Read these types in this order:
 * <ol>
 *   <li>{@link IndexerVerticle} is the worker verticle. It receives the job's triggers from the event bus.
 *   <li>{@link JobWorker} holds the verticle's logic: it competes with other nodes for the locks, replies to each
 *       trigger and polls for pending runs.
 *   <li>{@code Run} executes the commands of one run and records the outcome.
 *   <li>{@code LeasedWork} keeps a command under its lease, and stops it if the lease is lost.
 *   <li>{@link Exec} takes locks and runs work under them for the {@code exec} command and for clients of the local
 *       socket.
 * </ol>
 *
 * <p>The subpackage {@code followup} derives retries, catch-ups and dependent runs from stored state.
 *
 * <p>This layer may use {@code trigger}, {@code store}, {@code lock}, {@code event}, {@code guard}, {@code config} and
 * {@code time}. Higher layers extend it through types such as {@link RunPlans} and {@link JobPeers}.
 */
@NullMarked
package io.github.indexercoordinator.indexer;

import org.jspecify.annotations.NullMarked;
