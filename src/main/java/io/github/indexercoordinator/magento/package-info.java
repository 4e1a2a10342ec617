/**
 * The entry points for reading a Magento installation: {@code MagentoInstallations} for its settings and indexers, and
 * {@code MagentoCrontab} for its crontab lines.
 */
@NullMarked
package io.github.indexercoordinator.magento;

import org.jspecify.annotations.NullMarked;
