<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

use IndexerCoordinator\Cron\Rebuild\InvalidIndexes;
use IndexerCoordinator\Cron\Rebuild\RequestedRebuild;
use IndexerCoordinator\Cron\Shop\Pass;
use IndexerCoordinator\Cron\Shop\PassReport;
use IndexerCoordinator\Cron\Shop\Shop;

// Rebuilds the next of the given indexers that Magento reports as invalid. Arguments: INDEXER... [--reset=INDEXER,...]
// --rebuild=INDEXER,... or --rebuild=* also rebuilds valid indexes and their dependents, except --rebuilt=INDEXER,...
Pass::run(static function (Shop $shop, array $state, PassReport $report): Pass|bool {
    $group = array_slice($_SERVER['argv'], 1);
    $reset = $state ? [] : Pass::listOption('reset');
    if (Pass::listOption('rebuild')) {
        $state = $state ?: ['rebuilt' => Pass::listOption('rebuilt')];
        return (new RequestedRebuild($shop, $report, Pass::listOption('rebuild'), $state))->advance($group, $reset);
    }
    $indexes = new InvalidIndexes($shop, $report, $group, $state);
    $indexes->noteResetMarks($reset);
    $next = $indexes->rebuildNext();
    if ($indexes->isDeferred()) {
        $report->markDeferred();
    }
    return $next;
});
