<?php

declare(strict_types=1);

namespace IndexerCoordinator\Probe;

use Magento\Cron\Model\Schedule;

/** A cron job in the index group that records the minutes it ran for. */
class Job
{
    public function execute(Schedule $schedule): void
    {
        file_put_contents(BP . '/var/probe/minutes', $schedule->getScheduledAt() . "\n", FILE_APPEND);
    }
}
