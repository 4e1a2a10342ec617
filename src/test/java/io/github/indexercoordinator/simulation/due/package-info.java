/**
 * Checks that every due run either happens or is reported. The production classes for schedules, runs, follow-ups,
 * health and notifications run in virtual time, and are compared with the commands that really ran. Start with {@link
 * io.github.indexercoordinator.simulation.due.History}.
 */
@NullMarked
package io.github.indexercoordinator.simulation.due;

import org.jspecify.annotations.NullMarked;
