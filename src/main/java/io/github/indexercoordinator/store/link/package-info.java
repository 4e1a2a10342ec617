/**
 * Connections to Redis and MySQL, with health checks and automatic reconnection. They contain no locking logic. Start
 * with {@link RedisLink} or {@link MysqlLink}, which share their implementation in {@code Link}. {@link
 * RedisSubscription} receives pub/sub messages, and {@link LinkFailure} indicates whether a failed command may have
 * taken effect.
 */
@NullMarked
package io.github.indexercoordinator.store.link;

import org.jspecify.annotations.NullMarked;
