/** Tracks which nodes exist, based on their stored heartbeats. Start with {@code MemberRegistry}. */
@NullMarked
package io.github.indexercoordinator.monitor.fleet.members;

import org.jspecify.annotations.NullMarked;
