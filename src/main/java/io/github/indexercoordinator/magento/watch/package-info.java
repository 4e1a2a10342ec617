/**
 * Polls the shop's database for changelog rows, invalid indexes, backlogs and faults. Start with {@code ShopMonitor}.
 */
@NullMarked
package io.github.indexercoordinator.magento.watch;

import org.jspecify.annotations.NullMarked;
