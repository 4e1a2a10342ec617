<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

use IndexerCoordinator\Cron\Rebuild\InvalidIndexes;
use IndexerCoordinator\Cron\Shop\Pass;
use IndexerCoordinator\Cron\Shop\PassReport;
use IndexerCoordinator\Cron\Shop\Shop;

// Rebuilds the next of the given indexers that Magento reports as invalid. Arguments: INDEXER...
Pass::run(static fn (Shop $shop, array $state, PassReport $report): Pass|bool
    => (new InvalidIndexes($shop, $report))->rebuildNext(array_slice($_SERVER['argv'], 1), $state));
