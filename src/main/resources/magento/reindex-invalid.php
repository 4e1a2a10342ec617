<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

use IndexerCoordinator\Cron\Rebuild\InvalidIndexes;
use IndexerCoordinator\Cron\Shop\Pass;
use IndexerCoordinator\Cron\Shop\PassReport;
use IndexerCoordinator\Cron\Shop\Shop;

// Rebuilds the next of the given indexers that Magento reports as invalid. Arguments: INDEXER... [--reset=INDEXER,...]
Pass::run(static function (Shop $shop, array $state, PassReport $report): Pass|bool {
    $indexes = new InvalidIndexes($shop, $report, array_slice($_SERVER['argv'], 1), $state);
    if (!$state) {
        $indexes->noteResetMarks(explode(',', Pass::option('reset')));
    }
    return $indexes->rebuildNext();
});
