<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

use IndexerCoordinator\Cron\Rebuild\InvalidIndexes;
use IndexerCoordinator\Cron\Shop\Shop;

// Rebuilds those of the given indexers that Magento reports as invalid. Arguments: INDEXER...
Shop::run(static fn (Shop $shop): bool => (new InvalidIndexes($shop))->rebuild(array_slice($_SERVER['argv'], 1)));
