/**
 * Reports changes in the fleet's problems to webhooks, Slack, mail and commands. {@code Incident} decides when a
 * message is due, and {@code OutageDelay} and {@code Grouping} delay some messages. {@code TargetNotifier} sends them
 * from one elected node, through a {@code Channel} for each target. {@code fleet.AlertDelays} has all of the delays.
 */
@NullMarked
package io.github.indexercoordinator.monitor.notify;

import org.jspecify.annotations.NullMarked;
