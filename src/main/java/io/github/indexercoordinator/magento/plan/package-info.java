/**
 * How a run works on Magento: which commands it starts, how it judges their result, and how it repairs the states that
 * a killed run has left. Start with {@code MagentoPlans}.
 */
@NullMarked
package io.github.indexercoordinator.magento.plan;

import org.jspecify.annotations.NullMarked;
