<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Collision;

use IndexerCoordinator\Check\Nodes;
use IndexerCoordinator\Check\Process;
use IndexerCoordinator\Check\Storefront\Page;
use IndexerCoordinator\Check\Storefront\PageCache;
use IndexerCoordinator\Check\TestShop;

/** Runs the two sides of one collision, and visits the pages whenever it waits for them. */
final class Trial
{
    public readonly RebuildLog $log;
    /** @var list<string> the evidence that one side has waited for the other */
    public array $waits = [];
    /** @var array<string, true> by page name */
    public array $emptyPages = [];

    private ?Process $manual = null;
    private ?Process $cron = null;
    private ?int $earlierDeferrals = null;
    private int $threads;

    /**
     * @param Nodes|null $nodes null under Magento's cron
     * @param array<string, Page> $pages by name, beginning with a listing
     */
    public function __construct(
        private TestShop $shop,
        private ?Nodes $nodes,
        private PageCache $cache,
        private array $pages
    ) {
        $this->log = new RebuildLog();
        $this->threads = $nodes->threads ?? 1;
    }

    public function startManual(string ...$indexers): void
    {
        $environment = ['PROBE_SIDE=' . RebuildLog::MANUAL, "MAGE_INDEXER_THREADS_COUNT=$this->threads"];
        $command = [PHP_BINARY, 'bin/magento', 'indexer:reindex', ...$indexers];
        $this->manual = new Process('manual.log', 'env', ...$environment, ...$command);
    }

    /** Runs cron's index group beside the nodes. The log counts its rebuilds as manual ones. */
    public function startForgottenCron(): void
    {
        putenv('PROBE_SIDE=' . RebuildLog::MANUAL);
        $this->manual = $this->shop->startCron();
        putenv('PROBE_SIDE');
    }

    public function isManualRunning(): bool
    {
        return (bool) $this->manual?->isRunning();
    }

    public function hasCronEnded(): bool
    {
        return !$this->cron?->isRunning();
    }

    /** The nodes notice the invalid indexes by themselves. */
    public function startScheduled(callable $invalidate): void
    {
        $this->earlierDeferrals = $this->nodes?->deferrals();
        $invalidate();
        if ($this->nodes === null) {
            $this->cron = $this->shop->startCron();
        }
    }

    /** Returns when the command has ended, or waits for the other side. */
    public function advanceManual(bool $untilOverlap = false): void
    {
        $this->await('the manual reindex', function () use ($untilOverlap): bool {
            if ($untilOverlap && $this->log->overlaps()) {
                return true;
            }
            return !$this->isManualRunning() || $this->recordLockWait(RebuildLog::MANUAL);
        });
    }

    /** Returns when the scheduled rebuild has reached its pause, or waits for the other side. */
    public function advanceScheduled(Pause $pause): void
    {
        $this->await('the scheduled rebuild', function () use ($pause): bool {
            if ($this->nodes?->deferrals() !== $this->earlierDeferrals) {
                $this->waits[] = 'the nodes deferred their rebuild';
                return true;
            }
            return $pause->isReached() || $this->recordLockWait(RebuildLog::SCHEDULED);
        });
    }

    public function finish(): void
    {
        $this->await('the end of both sides', fn (): bool => !$this->isManualRunning() && $this->hasCronEnded());
        if ($this->threads > 1) {
            // A parallel indexer:reindex loses the tags of search, so the reference prescribes this step.
            $this->shop->magento('cache:clean', 'full_page');
        }
    }

    public function await(string $what, callable $condition, int $seconds = Process::PATIENCE): void
    {
        Process::await($what, function () use ($condition): bool {
            $isMet = $condition();
            $this->browse();
            return $isMet;
        }, $seconds);
    }

    /** The cache would hide an empty index, so a listing is also rendered without it during rebuilds. */
    public function browse(): void
    {
        $contents = array_map($this->cache->visit(...), $this->pages);
        if ($this->log->isAnyRunning()) {
            $contents['uncached listing'] = $this->cache->render(reset($this->pages));
        }
        foreach ($contents as $name => $content) {
            if ($content->isEmpty()) {
                $this->emptyPages[$name] = true;
            }
        }
        usleep(300000);
    }

    /** Returns whether there is one. */
    private function recordLockWait(string $side): bool
    {
        $indexer = $this->log->awaitedBy($side);
        if ($indexer === null || !$this->shop->usesApplicationLock()) {
            return false;
        }
        $this->waits[] = "the $side rebuild waited for the lock of $indexer";
        return true;
    }
}
