/** Implements {@code magento.opcache}. Start with {@code FileCachePlan}. */
@NullMarked
package io.github.indexercoordinator.magento.opcache;

import org.jspecify.annotations.NullMarked;
