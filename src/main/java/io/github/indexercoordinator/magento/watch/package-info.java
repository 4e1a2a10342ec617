/**
 * What a node polls in the shop's database: changelogs, invalid indexes, backlogs and faults. Start with {@code
 * ShopMonitor}.
 */
@NullMarked
package io.github.indexercoordinator.magento.watch;

import org.jspecify.annotations.NullMarked;
