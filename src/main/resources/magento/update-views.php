<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

use IndexerCoordinator\Cron\Shop\Shop;
use IndexerCoordinator\Cron\View\BacklogLimits;
use IndexerCoordinator\Cron\View\ShopReport;
use IndexerCoordinator\Cron\View\ViewsRun;

// Updates the indexer views. Arguments: [--views-only] [INDEXER=BACKLOG_LIMIT]...
Shop::run(static function (Shop $shop): bool {
    $arguments = array_slice($_SERVER['argv'], 1);
    $limits = [];
    foreach (preg_grep('/=\d+$/', $arguments) ?: [] as $argument) {
        [$indexer, $limit] = explode('=', $argument);
        $limits[$indexer] = (int) $limit;
    }
    $scheduled = !in_array('--views-only', $arguments, true);
    if ($scheduled) {
        (new ShopReport($shop))->publish();
    }
    return (new ViewsRun($shop, new BacklogLimits($shop, $limits), $scheduled))->run();
});
