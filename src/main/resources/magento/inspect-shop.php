<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

use IndexerCoordinator\Cron\Shop\Shop;
use IndexerCoordinator\Cron\View\ShopReport;

// Prints what doctor reports about the shop's code (ShopInspection.java).
Shop::run(static function (Shop $shop): bool {
    // The inspection creates objects of extensions, which must not write either.
    $shop->database->forbidWrites();
    // This process never has the file cache, so it reports whether a run could.
    $facts = (new ShopReport($shop))->inspect() + ['fileCache' => (bool) ini_get('opcache.enable')];
    $report = json_encode($facts, JSON_THROW_ON_ERROR);
    echo "\n[indexer-coordinator-report]$report\n";
    return true;
});
