/**
 * The lock race: decides which node may run a job, and keeps its locks while it runs.
 *
 * <p>Read these types in this order:
 * <ol>
 *   <li>{@link io.github.indexercoordinator.lock.LockStore} reads and conditionally writes locks and a job's
 *       {@link io.github.indexercoordinator.lock.Ledger}, which records its last run and whether another is pending.
 *   <li>{@link io.github.indexercoordinator.lock.Decision} is the pure rule that decides whether a run starts.
 *   <li>{@link io.github.indexercoordinator.lock.Race} reads the stores, applies that rule and writes the result. It
 *       never waits for a lock. {@link io.github.indexercoordinator.lock.LockStores} defines how many stores must
 *       agree.
 *   <li>{@link io.github.indexercoordinator.lock.Lease} renews the winner's locks with heartbeats, and releases them.
 *   <li>{@link io.github.indexercoordinator.lock.LockOperations} has the operator's actions, such as pause and revoke.
 * </ol>
 *
 * <p>Many other classes each keep one feature's state, such as a planned retry, in a
 * {@link io.github.indexercoordinator.lock.LedgerField}.
 *
 * <p>A {@code fence} is a fencing token, which grows with every run of a job. A {@code token} is an owner token, the
 * value of a lock. A <em>grant</em> is the write that takes the locks and records a run. Times whose names end in
 * {@code Millis} or {@code Micros} count from 1970. A {@code Duration} that marks a moment is a reading of the boot
 * clock, which counts from the host's boot.
 *
 * <p>This layer may use {@code event}, {@code guard}, {@code config} and {@code time}. It knows no store client: the
 * {@code store} layer implements {@code LockStore}, and the {@code indexer} layer runs the races.
 */
@NullMarked
package io.github.indexercoordinator.lock;

import org.jspecify.annotations.NullMarked;
