<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\View;

use Closure;
use IndexerCoordinator\Cron\Catalog\Ids;
use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Catalog\Reservations;
use IndexerCoordinator\Cron\Catalog\RuleConditions;
use IndexerCoordinator\Cron\Catalog\Salability;
use IndexerCoordinator\Cron\Changelog\RebuildCheckpoint;
use IndexerCoordinator\Cron\Changelog\ViewQueue;
use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Repair\CategoryMoves;
use IndexerCoordinator\Cron\Repair\Repair;
use IndexerCoordinator\Cron\Repair\RulePrices;
use IndexerCoordinator\Cron\Repair\SalableAgain;
use IndexerCoordinator\Cron\Repair\ViewRepairs;
use IndexerCoordinator\Cron\Search\SearchDocuments;
use IndexerCoordinator\Cron\Shop\Shop;
use RuntimeException;

/**
 * Queues entities again for views that indexed them from outdated data. Magento's cron leaves them stale.
 *
 * An entity is outdated in a view if one of the view's sources had not indexed it yet. It is queued again as soon as
 * the source has done so, by an update or by a rebuild.
 */
final class ViewDependencies
{
    /** By source, the dependents that miss some of its changes: those of tier prices, websites and anchors. */
    private const UNSUBSCRIBED = [
        Views::PRICE => [Views::SEARCH],
        Views::CATEGORIES => [Views::RULES, Views::ATTRIBUTES],
        Products::CATEGORY_TREE => [Views::RULES, Views::SEARCH],
    ];
    /** If more entities are outdated in a view, it repeats everything that its sources index. */
    private const MAX_OUTDATED = 20000;

    private Products $products;
    private CategoryMoves $moves;

    public function __construct(
        private Shop $shop,
        private Views $views,
        private OptionalRepairs $repairs,
        private ViewRepairs $viewRepairs
    ) {
        $this->products = new Products($shop->database);
        $this->moves = new CategoryMoves($shop->database);
    }

    /**
     * Must be called before the rows are acknowledged, so that a killed run repeats it.
     *
     * @param list<int> $entities the ids that the view has just indexed
     * @param list<string> $except dependents that need no requeuing
     */
    public function indexed(ViewQueue $queue, array $entities, array $except = []): void
    {
        $queue->record->outdated = $this->outdated($queue, $entities);
        if ($queue->id === Views::SEARCH && $this->views->comparedAt !== null) {
            $queue->requeue(Ids::common($entities, $queue->log->newest($this->views->comparedAt, shopOnly: true)));
        }
        $products = $this->products->of($queue->id, $entities);
        $attempt = fn (Repair $repair): array => $this->repairs->attempt($queue->id, $repair, $products);
        $stale = array_merge(...array_map($attempt, $this->repairsAfter($queue)));
        $changed = $queue->id === Products::CATEGORY_TREE ? $this->moves->moved($products) : $products;
        foreach (array_diff_key($this->dependentsOf($queue->id), array_flip($except)) as $id => $dependent) {
            $this->requeue($dependent, $products, [...$stale, ...$this->missed($id, $queue->id, $changed)]);
        }
    }

    /** @param list<int> $products those for which the repair was skipped */
    public function repeatRepair(string $view, string $name, array $products): void
    {
        $queue = $this->views->queues[$view] ?? throw new RuntimeException("$view is not updated by schedule.");
        $stale = (array_column($this->repairsAfter($queue), 'work', 'name')[$name])($products);
        foreach ($stale ? $this->dependentsOf($view) : [] as $dependent) {
            $this->requeue($dependent, [], $stale);
        }
    }

    /** @return list<Repair> */
    private function repairsAfter(ViewQueue $queue): array
    {
        $repairs = $this->viewRepairs->after($queue);
        if (in_array($queue->id, Views::STOCKS, true)) {
            $stale = fn (array $products): array => $this->staleAfter($queue->id, $products);
            $repairs[] = new Repair('stale prices and documents', Repair::OF_STOCK, $stale);
        }
        return $repairs;
    }

    /** @return array<string, ViewQueue> */
    private function dependentsOf(string $view): array
    {
        // A view without a changelog reports its own failure.
        $reads = fn (ViewQueue $dependent): bool => in_array($view, $this->views->sourcesOf($dependent->id), true)
            && $dependent->log->exists();
        return array_filter($this->views->queues, $reads);
    }

    /**
     * @param list<int> $products those that have changed in the source
     * @return list<int> those of them for which the dependent may have no trigger
     */
    private function missed(string $dependent, string $source, array $products): array
    {
        if (!$products || !in_array($dependent, self::UNSUBSCRIBED[$source] ?? [], true)) {
            return [];
        }
        $rules = new RuleConditions($this->shop->database);
        return match ([$dependent, $source]) {
            // Without such a rule, the pages of a whole branch would be purged for nothing.
            [Views::RULES, Products::CATEGORY_TREE] => $rules->dependOnCategories() ? $products : [],
            [Views::SEARCH, Products::CATEGORY_TREE] => Ids::without($products, $this->postponeUntilRelease($products)),
            // The attribute index reads the websites of children only.
            [Views::ATTRIBUTES, Views::CATEGORIES] => [
                ...$this->products->linked($products),
                ...$this->products->deleted($products),
            ],
            default => $products,
        };
    }

    /**
     * While no website lists a reserved product, a search update can only remove its document.
     *
     * @param list<int> $products
     * @return list<int> those of them that SalableAgain queues when they are salable
     */
    private function postponeUntilRelease(array $products): array
    {
        $salability = new Salability($this->shop);
        $hidden = (new Reservations($this->shop))->involving($salability->hiddenEverywhere($products));
        $this->repairs->attempt(Views::SEARCH, $this->viewRepairs->watchUnsalable(Views::SEARCH), $hidden);
        // A product that has been released in the meantime may not be watched.
        return $salability->hiddenEverywhere($hidden);
    }

    /**
     * @param list<int> $products
     * @return list<int> the products whose change of stock has not reached the other indexes
     */
    private function staleAfter(string $view, array $products): array
    {
        if ($view === Products::INVENTORY && (new Salability($this->shop))->storesWithOwnStock()) {
            $this->views->beforeComparingDocuments();
        }
        return [
            ...(new Salability($this->shop))->mispriced($products),
            // The saving process updates prices, rules and search, in this order. The document shows if it got there.
            ...($view === Products::INVENTORY ? (new SearchDocuments($this->shop))->outdated($products) : []),
        ];
    }

    /**
     * If another process has already indexed the late rows, the update that follows finds no difference.
     *
     * @param callable(list<int>): list<int> $uncovered leaves out the entities that a failure has already queued
     */
    public function beforeRecovery(ViewQueue $queue, int $version, callable $uncovered): void
    {
        if ($queue->id === Products::CATEGORY_TREE) {
            $this->requeueAll($queue, $uncovered($queue->unprocessed($version)));
        } elseif ($queue->id === Products::RULE_DEFINITIONS && $queue->unprocessed($version)) {
            $this->keepRulePrices(fn () => RulePrices::ofView($this->shop)->distrustIfReplaced($queue->record->stamp));
        }
    }

    /**
     * Remembers what is compared after the update.
     *
     * @param list<int>|null $slice the entities of the update, unless it takes all pending ones
     */
    public function beforeUpdate(ViewQueue $queue, int $from, ?array $slice): void
    {
        if ($queue->id === Products::RULE_DEFINITIONS) {
            $this->keepRulePrices(RulePrices::ofView($this->shop)->remember(...));
        } elseif ($queue->id === Products::CATEGORY_TREE) {
            $this->moves->remember($this->products->of($queue->id, $queue->log->entities($from)));
        } elseif (in_array($queue->id, SalableAgain::WATCHED_VIEWS, true) && $this->shop->hasMultiSourceInventory()) {
            $repair = $this->viewRepairs->watchUnsalable($queue->id);
            $this->repairs->attempt($queue->id, $repair, $slice ?? $queue->log->entities($from));
        }
    }

    private function keepRulePrices(Closure $work): void
    {
        $repair = new Repair('earlier rule prices', Repair::OF_PRICES, $work);
        $this->repairs->attempt(Products::RULE_DEFINITIONS, $repair, products: null);
    }

    /**
     * Repeating an update that has failed halfway finds fewer differences, so all of its products are queued. This
     * includes the inventory view, which updates prices and search only for products whose salability it changes.
     *
     * @param list<int>|null $slice the entities of the update, unless it took all pending ones
     */
    public function interrupted(ViewQueue $queue, int $from, ?array $slice): void
    {
        if (in_array($queue->id, [Products::INVENTORY, Products::CATEGORY_TREE], true)) {
            $this->requeueAll($queue, $slice ?? $queue->log->entities($from));
        }
    }

    /** @param list<int> $entities */
    private function requeueAll(ViewQueue $queue, array $entities): void
    {
        $products = $this->products->of($queue->id, $entities);
        if ($queue->id === Products::INVENTORY) {
            // If these have really changed, the comparisons after the repeated update find them.
            $products = Ids::without($products, (new Reservations($this->shop))->involving($products));
        }
        foreach ($this->views->queues as $id => $dependent) {
            $stale = $queue->id === Products::INVENTORY && in_array($id, [Views::PRICE, Views::SEARCH], true)
                ? $products
                : $this->missed($id, $queue->id, $products);
            if ($stale && $dependent->log->exists()) {
                $dependent->requeue(Ids::without($stale, $dependent->unprocessedAmong($stale)));
            }
        }
    }

    /**
     * @param list<int> $indexed
     * @return list<int>|null null if there are too many
     */
    private function outdated(ViewQueue $queue, array $indexed): ?array
    {
        $earlier = $queue->record->outdated;
        $known = $earlier === null ? null : [...$earlier, ...$indexed];
        $waiting = [];
        $sources = array_intersect_key($this->views->queues, array_flip($this->views->sourcesOf($queue->id)));
        foreach ($sources as $source) {
            if ($source->record->outdated === null) {
                return $known === null ? null : self::limited($known);
            }
            $unprocessed = $source->log->exists() ? $this->unprocessedProducts($source, $known) : [];
            $waiting = [...$waiting, ...$source->record->outdated, ...$unprocessed];
        }
        return self::limited($known === null ? $waiting : Ids::common($known, $waiting));
    }

    /**
     * @param list<int>|null $among if given, other products may be left out, which spares reading a backlog
     * @return list<int>
     */
    private function unprocessedProducts(ViewQueue $source, ?array $among): array
    {
        $entities = $among === null || $source->id === Products::CATEGORY_TREE
            ? $source->unprocessed()
            : $source->unprocessedAmong($this->products->entitiesIn($source->id, $among));
        return $this->products->of($source->id, $entities);
    }

    /**
     * @param list<int> $ids
     * @return list<int>|null
     */
    private static function limited(array $ids): ?array
    {
        $distinct = Ids::distinct($ids);
        return count($distinct) > self::MAX_OUTDATED ? null : $distinct;
    }

    /**
     * @param list<int> $indexed the ids that the source has just indexed
     * @param list<int> $stale the ids that are outdated in the dependent, whenever it has indexed them
     */
    private function requeue(ViewQueue $dependent, array $indexed, array $stale): void
    {
        $outdated = $dependent->record->outdated;
        $stale = Ids::distinct([...$stale, ...($outdated === null ? $indexed : Ids::common($indexed, $outdated))]);
        if (RebuildCheckpoint::find($this->shop->database, $dependent->id) !== null) {
            // The rebuild will cover the dependent's own rows, although it may have read the source too early.
            $stale = Ids::distinct([...$stale, ...$dependent->unprocessedAmong($indexed)]);
        } elseif ($stale) {
            $stale = Ids::without($stale, $dependent->unprocessedAmong($stale));
        }
        if ($stale) {
            $dependent->requeue($stale);
        }
    }
}
