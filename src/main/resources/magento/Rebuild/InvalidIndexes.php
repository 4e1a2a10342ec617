<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Rebuild;

use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Changelog\RebuildCheckpoint;
use IndexerCoordinator\Cron\Purge\RebuildPurges;
use IndexerCoordinator\Cron\Repair\Repair;
use IndexerCoordinator\Cron\Repair\RequiredRebuilds;
use IndexerCoordinator\Cron\Repair\RulePrices;
use IndexerCoordinator\Cron\Search\RejectedProducts;
use IndexerCoordinator\Cron\Search\SearchWrites;
use IndexerCoordinator\Cron\Shop\ApplicationLocks;
use IndexerCoordinator\Cron\Shop\CronLocks;
use IndexerCoordinator\Cron\Shop\Pass;
use IndexerCoordinator\Cron\Shop\PassReport;
use IndexerCoordinator\Cron\Shop\Shop;
use IndexerCoordinator\Cron\Shop\StandardIndexers;
use Magento\Framework\Indexer\Config\DependencyInfoProviderInterface;
use Magento\Indexer\Model\Processor;
use Throwable;

/** Runs Magento's job for invalid indexes, limited to the indexers that the run's locks cover. */
final class InvalidIndexes
{
    /** A key among the results. A failed purge fails the run, but does not hold back the dependent indexes. */
    private const PURGES = 'all purges';

    private RebuildPurges $purges;
    private ApplicationLocks $locks;
    private CronLocks $cronLocks;
    private GroupLocks $groupLocks;
    private PendingRebuilds $pending;
    private OutdatedIndexes $outdated;
    /** @var list<string> */
    private array $group;
    private bool $isFirstPass;
    private bool $hasRebuilt = false;
    private bool $isDeferred = false;
    /** @var list<string> */
    private array $rebuilt = [];
    /** The indexer whose application lock has deferred a rebuild. The later ones must not overtake that rebuild. */
    private ?string $blocker = null;

    /**
     * @param list<string> $ids
     * @param array<string, bool> $results by indexer that an earlier pass has handled, whether that succeeded
     */
    public function __construct(private Shop $shop, PassReport $report, array $ids, private array $results)
    {
        $this->group = array_values(array_intersect(array_keys($shop->indexers()), $ids));
        $this->locks = new ApplicationLocks($shop);
        $this->cronLocks = new CronLocks($shop);
        $this->groupLocks = new GroupLocks($shop, $this->locks, $this->group);
        $this->purges = new RebuildPurges($shop, $report);
        $this->pending = new PendingRebuilds($shop);
        $this->outdated = new OutdatedIndexes($shop);
        $this->isFirstPass = !$results;
    }

    /**
     * Without application locks, a takeover resets every mark in its group. One that the interrupted run has not set
     * may belong to a process that is still building.
     *
     * @param list<string> $ids
     */
    public function noteResetMarks(array $ids): void
    {
        if ($this->locks->areEnabled()) {
            return;
        }
        foreach (array_intersect($this->group, $ids) as $id) {
            if ($this->shop->indexer($id)->isInvalid() && !$this->purges->hasLostTags($id)) {
                $this->pending->noteCollision($id);
            }
        }
    }

    /** Rebuilds at most one index, because each rebuild ends with a purge. Returns the next pass, or the result. */
    public function rebuildNext(): Pass|bool
    {
        $this->pending->review();
        DueRepair::discardObsolete($this->shop, $this->purges);
        $this->outdated->invalidateReady();
        $remaining = array_diff($this->group, array_keys($this->results));
        // A manual command can build a dependent while its source is still waiting for its turn.
        array_map($this->pending->noteDue(...), $this->invalidAmong($remaining));
        foreach ($remaining as $id) {
            $sources = $this->sourcesOf($id);
            if (array_intersect($sources, array_keys($this->results, false, true))) {
                $this->skip($id);
                continue;
            }
            try {
                $this->invalidateIfUnfinished($id);
                $status = $this->shop->indexer($id)->getStatus();
                if ($status === 'invalid' && $this->hasRebuilt) {
                    return new Pass($this->results, followsProgress: true);
                }
                $this->results[$id] = true;
                if ($status === 'invalid') {
                    $this->rebuildInTurn($id, $sources);
                } elseif ($status === 'working' && $this->isAwaited($id)) {
                    $this->deferForLock($id, $id);
                }
            } catch (Throwable $error) {
                $this->shop->report($id, $error);
                $this->shop->database->rollBack();
                $this->invalidateIfUnfinished($id);
                $this->purges->fail($id, $error);
                $this->results[$id] = false;
            }
            $this->groupLocks->release();
        }
        return !in_array(false, $this->results, true);
    }

    /** Whether this pass has left a rebuild for later, because another process holds a lock. */
    public function isDeferred(): bool
    {
        return $this->isDeferred;
    }

    /** @return list<string> the indexers whose index this pass has rebuilt, purged and left valid */
    public function rebuilt(): array
    {
        return $this->rebuilt;
    }

    /** @return array<string, bool> the argument for the next pass */
    public function results(): array
    {
        return $this->results;
    }

    /** @return array<string> */
    private function sourcesOf(string $id): array
    {
        $dependencies = $this->shop->objects->get(DependencyInfoProviderInterface::class);
        $sources = array_intersect($dependencies->getIndexerIdsToRunBefore($id), $this->group);
        if (!in_array($id, StandardIndexers::ALL, true) && $this->shop->indexer($id)->isInvalid()) {
            return [...$sources, ...array_intersect(array_keys($this->results), StandardIndexers::CATALOG)];
        }
        return $sources;
    }

    private function skip(string $id): void
    {
        if ($this->shop->indexer($id)->isInvalid()) {
            // The node quotes the last line that has a word such as "failed" (ErrorLine.java).
            echo "$id: skipped, because the rebuild of an earlier index did not succeed\n";
        }
        $this->results[$id] = false;
    }

    /** Whether the run was started for an index that the holder of its lock is building, so that it has no result. */
    private function isAwaited(string $id): bool
    {
        $hasDoneNothing = $this->isFirstPass && !$this->hasRebuilt;
        return $this->locks->areEnabled() && ($hasDoneNothing || $this->purges->hasLostTags($id));
    }

    /** @param array<string> $sources */
    private function rebuildInTurn(string $id, array $sources): void
    {
        if (!$this->cronLocks->exclude(Shop::REINDEX_INVALID)) {
            $this->deferForCron($id);
            return;
        }
        $this->blocker ??= $this->groupLocks->acquireFor($id);
        if ($this->blocker !== null) {
            $this->deferForLock($id, $this->blocker);
            return;
        }
        // The previous holder of the locks may have just built it.
        if ($this->shop->indexer($id)->isInvalid() && !$this->tryToDefer($id, $sources)) {
            $this->hasRebuilt = true;
            $this->results[$id] = $this->rebuild($id);
            $this->outdated->invalidateReady();
        }
    }

    private function deferForCron(string $id): void
    {
        $this->pending->noteDue($id);
        $this->isDeferred = true;
        echo "$id: deferred, because Magento's cron is rebuilding; remove the index group from the crontab\n";
    }

    private function deferForLock(string $id, string $locked): void
    {
        $this->pending->noteDue($id);
        if ($id === $locked && $this->shop->indexer($id)->isInvalid()) {
            $this->pending->noteErasedMark($id);
        }
        $this->isDeferred = true;
        echo "$id: deferred, because another process holds the application lock of $locked\n";
    }

    /** The purge comes after Magento has marked the index valid, and nodes rebuild only invalid indexes. */
    private function invalidateIfUnfinished(string $id): void
    {
        if ($this->purges->hasLostTags($id)) {
            $this->shop->invalidate($id);
        }
    }

    /** Returns false if Magento's job failed after it had built the index. Any other failure is thrown. */
    private function rebuild(string $id): bool
    {
        $started = time();
        SearchWrites::check($this->shop);
        if ($id === 'catalogsearch_fulltext') {
            (new RejectedProducts($this->shop))->forgetOverflow();
        }
        $this->purges->begin($id);
        RebuildCheckpoint::record($this->shop, $id);
        $rulePrices = $this->rememberRulePrices($id);
        $repair = DueRepair::find($this->shop, $id);
        $counts = $repair->counts ?? new RepairCounts([]);
        $overlaps = new OverlapWatch($this->shop, $id, $counts, holdsLocks: $this->locks->areReliable());
        try {
            $succeeded = $this->runJob($id, $started);
        } catch (Throwable $error) {
            $overlaps->fail();
            throw $error;
        }
        $overlaps->complete();
        $this->compareOrInvalidate(fn () => $rulePrices?->queueDifferences());
        if (!$this->purges->complete($id)) {
            $this->results[self::PURGES] = false;
        }
        // Only now, because a kill during the purge repeats the rebuild.
        $repair?->discard();
        $indexer = $this->shop->indexer($id);
        if ($indexer->isValid()) {
            $this->rebuilt = $this->shop->sharingIndex($id);
        }
        if (!$succeeded) {
            return false;
        }

        if ($indexer->isValid()) {
            $duration = gmdate('H:i:s', time() - $started);
            echo "{$indexer->getTitle()} index has been rebuilt successfully in $duration\n";
        } else {
            echo "$id: still {$indexer->getStatus()}; Magento skipped it, or it was invalidated during the build\n";
        }
        return true;
    }

    /**
     * A plugin can fail after the index is valid. Such a build is kept, as under Magento's cron: repeating it would
     * purge the shop and block the dependent indexes for as long as the plugin fails.
     */
    private function runJob(string $id, int $started): bool
    {
        $selection = new SelectedIndexers($this->shop->indexers(), $this->shop->sharingIndex($id));
        $processor = $this->shop->objects->create(Processor::class, ['config' => $selection]);
        try {
            $this->shop->runJob(Shop::REINDEX_INVALID, $started, ['processor' => $processor]);
            return true;
        } catch (Throwable $error) {
            if (!$this->isBuilt($id)) {
                throw $error;
            }
            $this->shop->report($id, $error);
            return false;
        }
    }

    /** Magento marks the index valid before it resumes the views, so a rollback can leave them suspended. */
    private function isBuilt(string $id): bool
    {
        $sql = "SELECT 1 FROM {mview_state} WHERE view_id = ? AND status = 'suspended'";
        $isSuspended = fn (string $indexer): bool
            => (bool) $this->shop->database->value($sql, [$this->shop->indexers()[$indexer]['view_id']]);
        return $this->shop->indexer($id)->isValid() && !array_filter($this->shop->sharingIndex($id), $isSuspended);
    }

    /** Usually prices and search are invalid too, and their rebuilds follow. */
    private function rememberRulePrices(string $id): ?RulePrices
    {
        if (!in_array(Products::RULE_DEFINITIONS, $this->shop->sharingIndex($id), true)) {
            return null;
        }
        $prices = RulePrices::ofRebuild($this->shop);
        if (!$prices->areReadersInvalid()) {
            $this->compareOrInvalidate($prices->remember(...));
        }
        return $prices;
    }

    /** Our comparison must not prevent the rebuild. Magento itself invalidates the readers when a rule is saved. */
    private function compareOrInvalidate(callable $step): void
    {
        try {
            $step();
        } catch (Throwable $error) {
            $this->shop->database->rollBack();
            $this->shop->report('rule prices', $error);
            (new RequiredRebuilds($this->shop))->add(Repair::OF_PRICES, 'the rule prices cannot be compared');
        }
    }

    /**
     * An index waits for a source that was invalidated during this run. It waits only once, because the shop may
     * invalidate that source during each of its rebuilds. Repairs are limited, so it waits for all of those.
     *
     * @param array<string> $sources
     */
    private function tryToDefer(string $id, array $sources): bool
    {
        $invalid = $this->invalidAmong($this->sourcesUnderRepair($id));
        if (!$invalid) {
            $invalid = $this->shop->database->flag("deferred_$id") ? [] : $this->invalidAmong($sources);
            $this->shop->database->setFlag("deferred_$id", $invalid ? ['since' => time()] : []);
        }
        if ($invalid) {
            printf("%s: left for the next run, because %s is invalid again\n", $id, reset($invalid));
        }
        return (bool) $invalid;
    }

    /**
     * @param array<string> $ids
     * @return array<string>
     */
    private function invalidAmong(array $ids): array
    {
        return array_filter($ids, fn (string $id): bool => $this->shop->indexer($id)->isInvalid());
    }

    /** @return array<string> not those whose rebuild has failed in this run, because they may keep failing */
    private function sourcesUnderRepair(string $id): array
    {
        $handled = array_keys($this->results, true, true);
        $sources = array_intersect((new IndexGraph($this->shop))->sourcesOf($id), $handled);
        return array_filter($sources, fn (string $source): bool => DueRepair::find($this->shop, $source) !== null);
    }
}
