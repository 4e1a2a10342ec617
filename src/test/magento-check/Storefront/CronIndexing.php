<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Storefront;

use IndexerCoordinator\Check\Process;
use IndexerCoordinator\Check\TestShop;

/** Indexing by Magento's cron. */
final class CronIndexing implements Indexing
{
    private ?Process $run = null;
    private ?int $lastMinute = null;
    private float $usedSeconds = 0.0;

    public function __construct(private TestShop $shop)
    {
    }

    public function reset(): void
    {
        $this->shop->sql("UPDATE {mview_state} SET status = 'idle'");
        Process::await('cron', function (): bool {
            $this->shop->cron();
            return $this->shop->isSettled();
        });
    }

    public function stop(): void
    {
        $this->lastMinute = null;
    }

    public function startIfDue(): void
    {
        $minute = intdiv(time(), 60);
        $this->lastMinute ??= $minute;
        if ($this->isIdle() && $minute > $this->lastMinute) {
            $this->lastMinute = $minute;
            $this->run = $this->shop->startCron();
        }
    }

    public function cpuSeconds(): array
    {
        Process::await('cron', $this->isIdle(...));
        return ['indexing PHP' => $this->usedSeconds];
    }

    private function isIdle(): bool
    {
        if ($this->run?->exitCode() !== null) {
            $this->usedSeconds += $this->run->usedSeconds;
            $this->run = null;
        }
        return $this->run === null;
    }

    public function runScheduled(callable $meanwhile): void
    {
        $this->shop->startCron()->wait($meanwhile);
    }

    /** A view whose process has died never catches up. The second run takes the changes that the first has caused. */
    public function settle(callable $meanwhile): void
    {
        $this->runScheduled($meanwhile);
        $this->runScheduled($meanwhile);
    }

    /** Cron does nothing between two scheduled runs. */
    public function whileCategoriesWait(callable $change, callable $then): void
    {
        $change();
        $then();
    }

    public function killAfterPrices(callable $change): void
    {
        touch(TestShop::WORK . '/price.hang');
        $change();
        $cron = $this->shop->startCron();
        Process::await('a price update', fn (): bool => !file_exists(TestShop::WORK . '/price.hang'));
        $cron->stop(SIGKILL);
    }
}
