<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

use IndexerCoordinator\Cron\Shop\CronLocks;
use IndexerCoordinator\Cron\Shop\Pass;
use IndexerCoordinator\Cron\Shop\PassReport;
use IndexerCoordinator\Cron\Shop\Shop;
use IndexerCoordinator\Cron\Slice\RunState;
use IndexerCoordinator\Cron\View\BacklogLimits;
use IndexerCoordinator\Cron\View\Crash;
use IndexerCoordinator\Cron\View\ViewsPass;

// One pass over the indexer views.
// Arguments: [--views-only] [--keep-unchanged-listings] [--after-crash] [--died=BASE64] [--died-in=VIEW]
//            [INDEXER=BACKLOG_LIMIT]...
Pass::run(static function (Shop $shop, array $given, PassReport $report): Pass|bool {
    $arguments = array_slice($_SERVER['argv'], 1);
    $limits = [];
    foreach (preg_grep('/=\d+$/', $arguments) ?: [] as $argument) {
        [$indexer, $limit] = explode('=', $argument);
        $limits[$indexer] = (int) $limit;
    }
    $state = RunState::import($given);
    $crash = Crash::fromArguments($arguments);
    if (!(new CronLocks($shop))->exclude(Shop::UPDATE_VIEWS)) {
        $report->markDeferred();
        echo "deferred, because Magento's cron is updating the views; remove the index group from the crontab\n";
        return !$state->failed && !$state->excluded && !$crash->isInThisRun;
    }
    $pass = new ViewsPass(
        $shop,
        $state,
        $report,
        scheduled: !in_array('--views-only', $arguments, true),
        keepsUnchangedListings: in_array('--keep-unchanged-listings', $arguments, true)
    );
    return $pass->run(new BacklogLimits($shop, $limits, $state), $crash);
});
