<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

use IndexerCoordinator\Cron\Changelog\RebuildCheckpoint;
use IndexerCoordinator\Cron\Shop\Shop;

// Records the changes that the following indexer:reindex covers. Arguments: [INDEXER]..., by default all
Shop::run(static function (Shop $shop): bool {
    $all = array_keys($shop->indexers());
    $named = array_slice($_SERVER['argv'], 1) ?: $all;
    // Magento also rebuilds the invalid indexes that the named ones read.
    $isRebuilt = fn (string $id): bool => in_array($id, $named, true) || $shop->indexer($id)->isInvalid();
    RebuildCheckpoint::record($shop, array_values(array_filter($all, $isRebuilt)));
    return true;
});
