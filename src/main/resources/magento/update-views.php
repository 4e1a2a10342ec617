<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

// Updates the indexer views. Arguments: [--views-only] [INDEXER=BACKLOG_LIMIT]...
Shop::run(static function (Shop $shop): bool {
    $arguments = array_slice($_SERVER['argv'], 1);
    $limits = [];
    foreach (preg_grep('/=\d+$/', $arguments) ?: [] as $argument) {
        [$indexer, $limit] = explode('=', $argument);
        $limits[$indexer] = (int) $limit;
    }
    if (in_array('--views-only', $arguments, true)) {
        return !(new ViewUpdater($shop, $limits))->update(retryDelays: [0]);
    }
    (new ShopReport($shop))->publish();
    $updater = new ViewUpdater($shop, $limits);
    $failed = $updater->update(retryDelays: [1, 1]);
    $updater->cleanChangelogs($failed);
    return !$failed;
});
