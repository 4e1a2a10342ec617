/**
 * Receives triggers, which are requests for a run, and delivers each to its job's worker verticle. That verticle
 * decides whether the job runs. A {@link Trigger} takes three steps:
 * <ol>
 *   <li>A source receives or creates it: {@link EventBusTriggerVerticle} for the Vert.x event bus,
 *       {@code redis.RedisTriggerVerticle} for Redis pub/sub, or {@link ScheduleVerticle} for a schedule. The HTTP API
 *       and the local socket are sources in the {@code node} layer.
 *   <li>{@link TriggerParser} validates an external message.
 *   <li>{@link TriggerIntake} publishes the rejections, and sends the valid triggers through a {@link TriggerRouter}.
 * </ol>
 *
 * <p>Start with {@link EventBusTriggerVerticle}, which shows all three steps. This layer may use {@code store},
 * {@code lock}, {@code event}, {@code guard}, {@code config} and {@code time}.
 */
@NullMarked
package io.github.indexercoordinator.trigger;

import org.jspecify.annotations.NullMarked;
