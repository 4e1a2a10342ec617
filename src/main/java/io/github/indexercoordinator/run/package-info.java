/**
 * Work under locks. {@code Indexer} waits for a job's locks, and {@code Run} executes the job's plan. {@code Exec} waits
 * for the locks of {@code exec} and of socket clients. {@code LeasedWork} keeps all of them under their lease.
 */
@NullMarked
package io.github.indexercoordinator.run;

import org.jspecify.annotations.NullMarked;
