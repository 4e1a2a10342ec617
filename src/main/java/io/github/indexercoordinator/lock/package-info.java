/**
 * Decides who may run a job. A {@code LockStore} only reads and conditionally writes locks and a {@code Ledger}. {@code
 * Decision} is the one rule, {@code Race} applies it to acquire the locks, and {@code Lease} renews and releases them.
 * Start with {@code Race}.
 */
@NullMarked
package io.github.indexercoordinator.lock;

import org.jspecify.annotations.NullMarked;
