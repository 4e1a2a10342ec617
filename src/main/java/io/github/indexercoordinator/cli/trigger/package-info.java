/** Sends a trigger and waits for its result. Start at {@code TriggerSession}. */
@NullMarked
package io.github.indexercoordinator.cli.trigger;

import org.jspecify.annotations.NullMarked;
