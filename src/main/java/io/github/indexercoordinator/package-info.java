/**
 * Runs each job on at most one server at a time. Every server runs a node, and the nodes share locks in Redis or MySQL.
 * This package has only the entry points: {@link Main} for the command line, and {@link EmbeddedNode} for a Java
 * application, which can run a job as a {@link BlockingJob} or a {@link JobHandler}.
 *
 * <p>A job's path from trigger to release has four parts:
 *
 * <ol>
 *   <li><b>Triggers</b> request a run. {@code trigger.EventBusTriggerVerticle} receives them from the event bus, and
 *       {@code trigger.redis.RedisTriggerVerticle} from Redis pub/sub.
 *   <li><b>One worker verticle per job</b>, {@code indexer.IndexerVerticle}, receives the job's triggers. Its
 *       {@code indexer.JobWorker} starts the race and runs the command. Start there to follow a whole run.
 *   <li><b>The lock race</b>, {@code lock.Race}, decides which node runs the job. The winner's {@code lock.Lease}
 *       renews the lock with heartbeats. The {@code store} layer keeps the locks in Redis or MySQL.
 *   <li><b>Events</b> report the result: {@code lock-won}, {@code skipped}, {@code released} and the others in
 *       {@code event.CoordinatorEvent}. {@code node.EventRouter} sends them to the log, the event bus and Redis.
 * </ol>
 *
 * <p>Each top-level package is a layer, and may use only the layers below it in this list:
 *
 * <ul>
 *   <li>{@code cli}: the commands
 *   <li>{@code log}: the format of log lines
 *   <li>{@code node}: assembles a node, and serves HTTP and the local socket
 *   <li>{@code magento}: the optional Magento integration
 *   <li>{@code monitor}: problems, notifications, status, metrics and history
 *   <li>{@code indexer}: the worker verticles and their runs
 *   <li>{@code trigger}: the sources of triggers
 *   <li>{@code store}: the lock stores and their connections
 *   <li>{@code lock}: the race, the lease and each job's stored state
 *   <li>{@code event}: the event types and their JSON
 *   <li>{@code guard}: kills a command before its lease expires
 *   <li>{@code config}: validated settings
 *   <li>{@code time}: clocks and timers
 * </ul>
 *
 * <p>"Indexer" is the name for a job in configuration keys, routes and events. {@code docs/reference/glossary.md}
 * defines the other terms, and {@code docs/internals/design.md} explains the protocol.
 */
@NullMarked
package io.github.indexercoordinator;

import org.jspecify.annotations.NullMarked;
