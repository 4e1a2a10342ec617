/**
 * Assembles and runs a node. Start with {@code Node}, which constructs the parts. {@link NodeVerticle} starts and stops
 * them, {@code JobRegistry} deploys one worker verticle per job, and {@code TriggerSources} creates the verticles that
 * receive triggers. {@code EventRouter} delivers events, and {@link Reloader} applies a new configuration.
 *
 * <ul>
 *   <li>{@code http}: the HTTP API and the dashboard
 *   <li>{@code socket}: locks for local programs, through a Unix socket
 *   <li>{@code takeover}: frees a crashed node's locks before they expire
 *   <li>{@code doctor}: the checks of the {@code doctor} command
 * </ul>
 *
 * <p>This layer may use all others except {@code cli}.
 */
@NullMarked
package io.github.indexercoordinator.node;

import org.jspecify.annotations.NullMarked;
