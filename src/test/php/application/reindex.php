<?php

declare(strict_types=1);

namespace IndexerCoordinator\Fake;

// Stands in for bin/magento indexer:reindex. Arguments: the indexers, including their dependents
// With --reset, it first resets each one.
require __DIR__ . '/bootstrap.php';
$objects = Application::create(BP, ['MAGE_RUN_CODE' => 'admin', 'custom_entry_point' => false])->getObjectManager();
$objects->get('Jobs')->reindexManually(array_slice($argv, 1));
