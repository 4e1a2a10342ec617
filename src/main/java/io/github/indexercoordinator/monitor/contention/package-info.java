/**
 * Explains why jobs wait or are skipped. See {@link ContentionReading}, which reads each job's {@link JobTimeline}
 * from the history. {@link Verdicts} draws the conclusions.
 */
@NullMarked
package io.github.indexercoordinator.monitor.contention;

import org.jspecify.annotations.NullMarked;
