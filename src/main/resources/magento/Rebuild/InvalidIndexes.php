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
    private RebuildPurges $purges;

    public function __construct(private Shop $shop, PassReport $report)
    {
        $this->purges = new RebuildPurges($shop, $report);
    }

    /**
     * Rebuilds at most one index, because each rebuild ends with a purge. Returns the next pass, or the run's success.
     *
     * @param list<string> $ids
     * @param array<string, bool> $results by indexer that an earlier pass has handled, whether that succeeded
     */
    public function rebuildNext(array $ids, array $results): Pass|bool
    {
        $dependencies = $this->shop->objects->get(DependencyInfoProviderInterface::class);
        $enabled = array_intersect(array_keys($this->shop->indexers()), $ids);
        $isUsed = false;
        foreach (array_diff($enabled, array_keys($results)) as $id) {
            $sources = array_intersect($dependencies->getIndexerIdsToRunBefore($id), $enabled);
            if (!in_array($id, StandardIndexers::ALL, true) && $this->shop->indexer($id)->isInvalid()) {
                $sources = [...$sources, ...array_intersect(array_keys($results), StandardIndexers::CATALOG)];
            }
            if (array_intersect($sources, array_keys($results, false, true))) {
                if ($this->shop->indexer($id)->isInvalid()) {
                    echo "$id: skipped, because the rebuild of an earlier index failed\n";
                }
                $results[$id] = false;
                continue;
            }
            try {
                $this->invalidateIfUnfinished($id);
                $isInvalid = $this->shop->indexer($id)->isInvalid();
                if ($isInvalid && $isUsed) {
                    return new Pass($results, followsProgress: true);
                }
                $results[$id] = true;
                if ($isInvalid && !$this->tryToDefer($id, $sources)) {
                    $isUsed = true;
                    $results[$id] = $this->rebuild($id);
                }
            } catch (Throwable $error) {
                $this->shop->report($id, $error);
                $this->shop->database->rollBack();
                $this->invalidateIfUnfinished($id);
                $this->purges->fail($id, $error);
                $results[$id] = false;
            }
        }
        return !in_array(false, $results, true);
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
        RebuildCheckpoint::record($this->shop, [$id]);
        $rulePrices = $this->rememberRulePrices($id);
        $succeeded = $this->runJob($id, $started);
        $this->compareOrInvalidate(fn () => $rulePrices?->queueDifferences());
        $this->purges->complete($id);
        if (!$succeeded) {
            return false;
        }

        $indexer = $this->shop->indexer($id);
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
     * invalidate that source during each of its rebuilds.
     *
     * @param array<string> $sources
     */
    private function tryToDefer(string $id, array $sources): bool
    {
        $invalid = array_filter($sources, fn (string $source): bool => $this->shop->indexer($source)->isInvalid());
        $defers = $invalid && !$this->shop->database->flag("deferred_$id");
        $this->shop->database->setFlag("deferred_$id", $defers ? ['since' => time()] : []);
        if ($defers) {
            printf("%s: left for the next run, because %s is invalid again\n", $id, reset($invalid));
        }
        return $defers;
    }
}
