<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use Closure;
use IndexerCoordinator\Cron\Catalog\Ids;
use IndexerCoordinator\Cron\Catalog\IdSet;
use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Catalog\Reservations;
use IndexerCoordinator\Cron\Catalog\RuleMatches;
use IndexerCoordinator\Cron\Catalog\Salability;
use IndexerCoordinator\Cron\Catalog\StockIndex;
use IndexerCoordinator\Cron\Changelog\RebuildCheckpoint;
use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Search\SearchDocuments;
use IndexerCoordinator\Cron\Shop\Shop;

/**
 * Brings back products that become salable without a trigger, with multi-source inventory. A rebuild or a real change
 * of an unsalable product removes its price, its search document, or a discount that depends on its stock status. After
 * a cancellation, a queue consumer only marks it as salable again, and enabling a source only rebuilds the stock index.
 *
 * The repair remembers which products were not salable, and queues each once when that changes. It does not follow the
 * reservations, because they appear before the consumer acts, commit in any order, and are deleted every night.
 */
final class SalableAgain
{
    public const NAME = 'products that are salable again';
    /** The views whose updates watch() precedes. */
    public const WATCHED_VIEWS = [Views::RULES, Views::PRICE, Views::SEARCH];

    private Products $products;
    private Salability $salability;
    private StockRules $stockRules;

    /**
     * @param Closure(list<int>): void $purge purges the listings of products. One that was rendered while a product
     *     was not salable lacks that product, even if its search document has never changed.
     */
    public function __construct(private Shop $shop, private Views $views, private Closure $purge)
    {
        $this->products = new Products($shop->database);
        $this->salability = new Salability($shop);
        $this->stockRules = new StockRules($shop, $views);
    }

    /** Each scheduled run scans for withheld products. It reads the whole catalog only after a rebuild. */
    public function scan(): void
    {
        if (!$this->shop->hasMultiSourceInventory()) {
            return;
        }
        $record = new UnsalableRecord($this->shop->database);
        $websites = $this->salability->websitesByStock();
        $indexes = $this->indexes($websites);
        $rebuilds = $this->lastRebuilds($indexes) ?? $record->rebuilds;
        $isReassigned = $websites != $record->websites;
        $isRebuilt = $isReassigned || $rebuilds !== $record->rebuilds;
        if ($isRebuilt) {
            $record->discardOverflow();
        }
        $record->requireComplete();

        $negative = $this->salability->withNegativeThreshold();
        $bundles = $this->products->bundles();
        $released = $rebuilt = [];
        foreach ($indexes as $stock => $index) {
            $released = [...$released, ...$this->stockRules->findReleased($record, $stock, $index)];
            $withheld = $index->withheld($negative);
            $released = [...$released, ...$this->findReleased($record, $stock, $index, $withheld)];
            if ($isRebuilt) {
                $rebuilt = [...$rebuilt, ...$this->findRebuilt($record, $stock, $index)];
            }
            $unsalable = $index->unsalableAmong($bundles);
            $released = [...$released, ...$this->findReleasedBundles($record, $stock, $bundles, $unsalable)];
            $this->checkBundles($record, $stock, $index, $unsalable);
        }
        if ($isReassigned) {
            // The record knows nothing about a website's new stock, nor about the time before the first scan.
            $released = [...$released, ...$this->salability->unpriced()];
        }
        // Queued first, in case the run is killed.
        $this->queue($this->existing($released), $this->existing($rebuilt));
        $record->assign($websites);
        $record->rebuilds = $rebuilds;
        $record->save();
    }

    /**
     * Remembers the products that an update may remove, because they can be released before the next scan.
     *
     * @param list<int> $products
     */
    public function watch(string $view, array $products): void
    {
        if ($this->needsWatching($view, $products)) {
            $record = new UnsalableRecord($this->shop->database);
            $this->addUnsalable($record, $this->products->withParents($products));
            $record->save();
        }
    }

    /**
     * Like watch(), and also remembers the products that a stock index does not mark as unsalable yet.
     *
     * @param list<int> $products those that the rule view has indexed
     */
    public function afterRuleUpdate(array $products): void
    {
        if (!$this->needsWatching(Views::RULES, $products)) {
            return;
        }
        $record = new UnsalableRecord($this->shop->database);
        // Magento updates the rules of a configurable product's children with it.
        $updated = IdSet::of([...$products, ...$this->products->children($products)]);
        foreach ($this->addUnsalable($record, $this->products->withParents($products)) as $stock => $unsalable) {
            $this->stockRules->addUnconfirmed($record, $stock, $updated->without($unsalable));
        }
        $record->save();
    }

    /**
     * Like watch(), and also passes on the products that are salable again in the view's stocks.
     *
     * @param list<int> $products those that the stock view has indexed
     */
    public function afterStockUpdate(string $view, array $products): void
    {
        if (!$products || !$this->shop->hasMultiSourceInventory()) {
            return;
        }
        $record = new UnsalableRecord($this->shop->database);
        $updated = $this->products->withParents($products);
        $restocked = [];
        foreach ($this->addUnsalable($record, $updated) as $stock => $unsalable) {
            if ($view === self::viewOf($stock)) {
                $restocked = [...$restocked, ...$this->findRestocked($record, $stock, $updated, $unsalable)];
            }
        }
        $restocked = $this->existing($restocked);
        $dependent = $this->views->queues[$this->firstDependent()] ?? null;
        if ($restocked && $dependent?->log->exists()) {
            if ($this->stockRules->exist()) {
                $this->views->queues[Views::RULES]->requeue($this->needingRules($restocked));
            }
            $dependent->requeue($this->needingPrices($restocked));
            ($this->purge)($restocked);
        }
        $record->save();
    }

    /** @param list<int> $products those of the view's update */
    private function needsWatching(string $view, array $products): bool
    {
        if (!$products || !$this->shop->hasMultiSourceInventory()) {
            return false;
        }
        return $view !== Views::RULES || $this->stockRules->exist();
    }

    /**
     * @param list<int> $updated their children count too, because Magento reads their stock for the parent
     * @return array<int, IdSet> by stock, the products that it has added
     */
    private function addUnsalable(UnsalableRecord $record, array $updated): array
    {
        $record->requireComplete();
        $family = Ids::distinct([...$updated, ...$this->products->children($updated)]);
        $unsalable = [];
        foreach ($this->indexes($this->salability->websitesByStock()) as $stock => $index) {
            $unsalable[$stock] = $index->unsalableAmong($family);
            $record->addUnwatched($stock, $unsalable[$stock]);
            // A sold-out product returns only with a stock update or a rebuild, so the scan need not check it.
            $record->add($stock, $unsalable[$stock]->without($index->soldOutAmong($unsalable[$stock]->ids())));
        }
        return $unsalable;
    }

    /** @return list<int> the watched products that orders no longer withhold, unless they are sold out by now */
    private function findReleased(UnsalableRecord $record, int $stock, StockIndex $index, IdSet $withheld): array
    {
        $changed = $record->watched($stock)->without($withheld);
        $released = $changed->without($index->soldOutAmong($changed->ids()));
        $record->forget($stock, $released);
        $record->watchOnly($stock, $withheld);
        return $released->ids();
    }

    /**
     * @param list<int> $updated
     * @return list<int> those of them that are no longer unsalable
     */
    private function findRestocked(UnsalableRecord $record, int $stock, array $updated, IdSet $unsalable): array
    {
        // A release may have come too late for this update of the parent. The scan then queues the child again.
        $undecided = IdSet::of($this->products->children($unsalable->ids()))->common($record->watched($stock));
        $salable = IdSet::of($updated)->common($record->unsalable($stock))->without($unsalable)->without($undecided);
        $record->forget($stock, $salable);
        return $salable->ids();
    }

    /** @return list<int> the products that a rebuild has made salable */
    private function findRebuilt(UnsalableRecord $record, int $stock, StockIndex $index): array
    {
        $unsalable = $index->unsalable();
        $salable = $record->unsalable($stock)->without($unsalable);
        $record->forget($stock, $salable);
        $record->addUnwatched($stock, $unsalable);
        return $salable->ids();
    }

    /**
     * Since 2.4.9, the queue consumer compares a bundle's quantities with the free units of its children, so a bundle
     * can return without any of them. It is not watched, because it has no quantity in the default stock.
     *
     * @param list<int> $bundles
     * @return list<int> those of them that are no longer unsalable
     */
    private function findReleasedBundles(UnsalableRecord $record, int $stock, array $bundles, IdSet $unsalable): array
    {
        $released = IdSet::of($bundles)->common($record->unsalable($stock))->without($unsalable);
        $record->forget($stock, $released);
        return $released->ids();
    }

    /**
     * Before 2.4.9, the queue consumer marks a bundle as unsalable with its child, but never as salable again. The
     * child's reservation may be over already, so the stock view decides once about each newly unsalable bundle.
     */
    private function checkBundles(UnsalableRecord $record, int $stock, StockIndex $index, IdSet $unsalable): void
    {
        $unchecked = $unsalable->without($record->checkedBundles($stock));
        $this->views->changed($index->oneSalableChildOfEach($unchecked->ids()), [self::viewOf($stock)]);
        $record->setCheckedBundles($stock, $unsalable);
    }

    /**
     * @param list<int> $released
     * @param list<int> $rebuilt
     */
    private function queue(array $released, array $rebuilt): void
    {
        $products = Ids::distinct([...$released, ...$rebuilt]);
        if ($products) {
            // Only the stock views return bundles and grouped products to stock, when they update a child.
            $this->views->changed(Ids::without($released, $this->products->composite($released)), Views::STOCKS);
            if ($this->stockRules->exist()) {
                $this->views->changed($this->needingRules($products), [Views::RULES]);
            }
            $this->views->changed($this->needingPrices($products), [$this->firstDependent()]);
            ($this->purge)($products);
        }
    }

    /**
     * Another process may have removed anything from a released product, so it is normally updated without evidence.
     * But that update must not remove a product that is still reserved, such as the same one in a different stock.
     *
     * @param list<int> $released
     * @return list<int>
     */
    private function needingRules(array $released): array
    {
        $risky = (new Reservations($this->shop))->involving($released);
        return [...Ids::without($released, $risky), ...(new RuleMatches($this->shop))->differing($risky)];
    }

    /**
     * Like needingRules(), for prices and search. These remove nothing if sold-out products are shown.
     *
     * @param list<int> $released
     * @return list<int>
     */
    private function needingPrices(array $released): array
    {
        $risky = $this->shop->showsSoldOut() ? [] : (new Reservations($this->shop))->involving($released);
        if (!$risky) {
            return $released;
        }
        $this->views->beforeComparingDocuments();
        return Ids::distinct([
            ...Ids::without($released, $risky),
            ...$this->salability->mispriced($risky),
            ...(new SearchDocuments($this->shop))->possiblyOutdated($risky),
        ]);
    }

    private static function viewOf(int $stock): string
    {
        return $stock === StockIndex::DEFAULT_STOCK ? Views::STOCK : Products::INVENTORY;
    }

    /** The price view passes its products on to search. Magento updates their parents in both. */
    private function firstDependent(): string
    {
        return $this->views->firstScheduled(Views::PRICE, Views::SEARCH);
    }

    /**
     * @param list<int> $products
     * @return list<int>
     */
    private function existing(array $products): array
    {
        return Ids::distinct(Ids::without($products, $this->products->deleted($products)));
    }

    /**
     * @param array<int, StockIndex> $indexes
     * @return string|null changes with each rebuild of a stock index; null while one is running
     */
    private function lastRebuilds(array $indexes): ?string
    {
        $stampOf = fn (string $id): string => RebuildCheckpoint::indexerStamp($this->shop->database, $id);
        $stamps = array_map($stampOf, Views::STOCKS);
        if (preg_grep('/^working/', $stamps)) {
            return null;
        }
        return implode(' ', [...$stamps, ...array_map(fn (StockIndex $index) => $index->createdAt(), $indexes)]);
    }

    /**
     * @param array<int, list<int>> $websites by stock
     * @return array<int, StockIndex>
     */
    private function indexes(array $websites): array
    {
        $indexes = [];
        foreach (array_keys($websites) as $stock) {
            $indexes[$stock] = new StockIndex($this->shop, $stock);
        }
        return $indexes;
    }
}
