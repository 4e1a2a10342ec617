<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

// Rebuilds those of the given indexers that Magento reports as invalid. Arguments: INDEXER...
Shop::run(static fn (Shop $shop): bool => (new InvalidIndexes($shop))->rebuild(array_slice($_SERVER['argv'], 1)));
