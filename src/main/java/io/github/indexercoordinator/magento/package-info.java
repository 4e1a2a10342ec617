/**
 * The optional Magento integration. Start with {@link MagentoModule}, which connects it to a node.
 * {@link MagentoInstallations} reads a shop's settings and indexers for the configuration. Other layers may use only
 * these two classes.
 *
 * <ul>
 *   <li>{@code install}: reads {@code env.php}, the modules and their indexer declarations
 *   <li>{@code opcache}: the directories and options for PHP's file cache
 *   <li>{@code plan}: the commands of a run, the meaning of their output, and repairs after a killed run
 *   <li>{@code watch}: polls the shop's database for changelogs, invalid indexes and faults
 * </ul>
 *
 * <p>This layer may use all others except {@code cli} and {@code node}.
 */
@NullMarked
package io.github.indexercoordinator.magento;

import org.jspecify.annotations.NullMarked;
