/** Invalidates Magento's indexes, triggers their rebuild and follows it. Start at {@code ReindexSession}. */
@NullMarked
package io.github.indexercoordinator.cli.reindex;

import org.jspecify.annotations.NullMarked;
