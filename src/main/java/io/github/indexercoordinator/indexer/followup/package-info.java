/**
 * Derives triggers from stored state, for the settings {@code retries}, {@code catchUp} and {@code after}. These
 * triggers are called <em>follow-ups</em>. Every node applies the same rules to the same ledgers, so follow-ups need no
 * leader and survive the failure of any node. Start at {@link FollowUpLoop}.
 */
@NullMarked
package io.github.indexercoordinator.indexer.followup;

import org.jspecify.annotations.NullMarked;
