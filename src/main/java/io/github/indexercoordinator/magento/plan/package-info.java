/**
 * The plans for runs of Magento's jobs. A plan chooses the commands, judges their results, and repairs the states that
 * a killed run has left. Start with {@code MagentoPlans}.
 */
@NullMarked
package io.github.indexercoordinator.magento.plan;

import org.jspecify.annotations.NullMarked;
