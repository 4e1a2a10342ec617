/**
 * Reports changes in the fleet's problems to webhooks, Slack, mail and commands. {@code Incident} decides when a
 * message is due, {@code OutageDelay} and {@code Grouping} hold some back, {@code TargetNotifier} sends it once per
 * fleet, and {@code Channel} lists the kinds of target.
 */
@NullMarked
package io.github.indexercoordinator.monitor.notify;

import org.jspecify.annotations.NullMarked;
