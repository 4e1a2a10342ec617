/**
 * The command line: one class per command, such as {@code TriggerCommand}. A command parses its options, calls a lower
 * layer and prints the result. Start with {@code CommandLines}, which lists the commands.
 *
 * <ul>
 * <li>{@code client}: exit codes, and sessions with the lock stores or a node
 * <li>{@code exec}: runs the command of {@code exec} under its locks
 * <li>{@code trigger}: sends a trigger and waits for its result
 * <li>{@code reindex}: invalidates Magento's indexes and follows their rebuild
 * <li>{@code text}: formats events and lock holders
 * <li>{@code log}: the format and destination of log lines
 * </ul>
 *
 * <p>This layer may use all others. Lower layers do not use the standard streams, except for {@code event.LogLine} and
 * the {@code guard} layer, which connects them to the command of {@code exec}.
 */
@NullMarked
package io.github.indexercoordinator.cli;

import org.jspecify.annotations.NullMarked;
