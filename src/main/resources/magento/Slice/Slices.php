<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Slice;

use IndexerCoordinator\Cron\Catalog\Ids;
use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Changelog\ChangelogTable;
use IndexerCoordinator\Cron\Changelog\ChangelogWalk;
use IndexerCoordinator\Cron\Changelog\Slice;
use IndexerCoordinator\Cron\Changelog\VersionSet;
use IndexerCoordinator\Cron\Changelog\ViewQueue;
use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Shop\Shop;

/**
 * Takes one slice of a backlog, so that a new change overtakes it. A slice is a set of products that passes through
 * all views. It is chosen when the first view with a backlog has its turn; without one, every view is updated whole.
 */
final class Slices
{
    /** Limits the memory for the new changes of a view. The next count includes the others. */
    private const MAX_NEW = 100000;
    /** A run that is younger than this many seconds also takes on a backlog that arrived after its start. */
    private const MIN_RUN = 60;
    /** A slice takes at most this many children for each product of its size. */
    private const CHILDREN = 4;

    public readonly SliceProgress $progress;
    public readonly ExtensionOrder $order;
    private Products $products;
    private float $startedAt;
    /** The products in the slice, or 0 if it is small. */
    private int $size = 0;
    /** @var array<string, list<int>>|null by view, the entities of the current slice; null until it is chosen */
    private ?array $chosen = null;
    /** @var array<string, list<int>> by view, what it has indexed whole before the slice was chosen */
    private array $earlier = [];
    /** @var array<string, bool> by view, whether its update in the current slice had changes that were due */
    private array $hadDueRows = [];
    /** @var array<string, int> by view, the number of entities that it has indexed in the current slice */
    private array $indexed = [];
    /** @var array<string, ViewQueue> the views that have left changes to the next slice */
    private array $unfinished = [];
    /** @var array<string, ViewQueue> those of them that wait for a source */
    private array $waiting = [];

    /** @param array<string, ViewQueue> $queues the views of this pass */
    public function __construct(
        private Shop $shop,
        private Views $views,
        private array $queues,
        private RunState $state
    ) {
        $this->products = new Products($shop->database);
        $this->progress = new SliceProgress($shop, $state);
        $this->order = new ExtensionOrder($shop, $views, $state->due);
        $this->startedAt = microtime(true);
        if ($state->plan->isForPostponedViews()) {
            $others = array_diff($state->unfinished, $state->plan->views);
            $this->unfinished = array_intersect_key($views->queues, array_flip($others));
        }
    }

    /** Assigns the view its part of the slice, which may be empty. Null means all of its pending changes. */
    public function assign(ViewQueue $queue, int $version): ?Slice
    {
        if ($this->views->isOfExtension($queue->id)) {
            return $this->assignToExtension($queue, $version);
        }
        $this->updateDue($queue);
        if ($this->mustWait($queue, $version)) {
            $this->unfinished[$queue->id] = $this->waiting[$queue->id] = $queue;
            return new Slice([], new VersionSet());
        }
        $size = $this->usualSize();
        if (!$this->isSliced($queue) || ($this->chosen === null && !$queue->log->exceeds($size, $version))) {
            return null;
        }
        $this->chosen ??= $this->choose();
        $slice = $queue->log->slice($this->chosen[$queue->id] ?? [], $version);
        if (!$slice->entities) {
            $this->unfinished[$queue->id] = $queue;
        }
        return $slice;
    }

    /** The ids of an extension's view need not be products, so it takes its own oldest rows. */
    private function assignToExtension(ViewQueue $queue, int $version): ?Slice
    {
        $limit = $this->order->admit($queue, $this->behindBefore($queue->id));
        if ($limit > 0) {
            $this->updateDue($queue, $limit);
        }
        $pending = $queue->log->count($version, $limit, limit: $this->usualSize() + 1);
        if ($pending > 0 && !$this->isWalked($queue)) {
            return null;
        }
        if ($pending > $this->usualSize()) {
            $this->chosen ??= $this->choose();
            $pending = $this->size;
        }
        if ($pending === 0) {
            $this->unfinished[$queue->id] = $queue;
            return new Slice([], new VersionSet());
        }
        return $queue->log->slice($queue->log->oldest($version, $pending), $version, $limit);
    }

    /** @param list<int> $entities */
    public function indexed(ViewQueue $queue, array $entities, bool $wasSlice): void
    {
        $this->indexed[$queue->id] = count($entities);
        if ($wasSlice) {
            $this->unfinished[$queue->id] = $queue;
        } elseif ($this->isSliced($queue)) {
            $this->earlier[$queue->id] = $entities;
        }
    }

    public function hasIndexed(string $view): bool
    {
        return isset($this->indexed[$view]);
    }

    /** @return array<string, ViewQueue> the views that this one awaits, and that leave due rows to a further slice */
    public function behindBefore(string $view): array
    {
        $awaited = array_intersect_key($this->unfinished, array_flip($this->views->awaited[$view] ?? []));
        return array_filter($awaited, $this->state->due->hasDueRows(...));
    }

    /** Whether another slice must follow. */
    public function continues(): bool
    {
        $isYoung = $this->shop->now() - $this->state->startedAt < self::MIN_RUN;
        $needsSlice = fn (ViewQueue $queue): bool => $this->state->due->hasDueRows($queue)
            || ($isYoung && $this->isSliced($queue) && $queue->log->exceeds(SliceSize::FIRST, $queue->reloadVersion()));
        return (bool) array_filter($this->unfinished, $needsSlice);
    }

    /**
     * Reports the slice once it is purged, and returns whether it has advanced a backlog that continues.
     *
     * @param float $startup the seconds that starting PHP and Magento has taken
     */
    public function end(bool $continues, float $startup): bool
    {
        $this->state->unfinished = array_keys($this->unfinished);
        $entities = max([0, ...$this->indexed]);
        $seconds = $startup + microtime(true) - $this->startedAt;
        $hasIndexedSlice = $this->chosen !== null && $entities > 0;
        if ($hasIndexedSlice && !$this->state->plan->isForPostponedViews()) {
            $this->measure($entities, $seconds, $startup);
        }
        if ($continues || $this->state->slices > 0) {
            $this->progress->report($entities, $seconds, $continues ? $this->unfinished : []);
        }
        return $continues && $entities > 0;
    }

    private function measure(int $entities, float $seconds, float $startup): void
    {
        $this->state->size->observe($entities, $seconds);
        if ($this->size > 0) {
            $this->progress->advance($this->indexed, $seconds);
        }
        if ($this->size === $this->state->size->current()) {
            $this->state->size->adapt($seconds, $startup + ChangelogTable::$scanSeconds, $this->state->slices);
        }
    }

    private function usualSize(): int
    {
        return $this->state->size->usual($this->state->plan);
    }

    /** What a source causes in a view, while it indexes changes that are due, is due as well. */
    private function updateDue(ViewQueue $queue, ?int $limit = null): void
    {
        $sources = array_intersect($this->views->before($queue->id), array_keys($this->indexed));
        $followsDueRows = array_intersect($sources, array_keys($this->hadDueRows, true)) !== [];
        $isNew = $followsDueRows || !$this->state->due->has($queue->id);
        if ($isNew) {
            $this->state->due->raise($queue->id, $limit ?? $queue->log->head());
        }
        $this->hadDueRows[$queue->id] = $isNew || $this->state->due->hasDueRows($queue);
    }

    /** Whether the view takes the products of the slice. */
    private function isSliced(ViewQueue $queue): bool
    {
        return !in_array($queue->id, [Products::RULE_DEFINITIONS, Products::CATEGORY_TREE], true)
            && !$this->views->isOfExtension($queue->id) && $this->isWalked($queue);
    }

    private function isWalked(ViewQueue $queue): bool
    {
        return !$queue->record->ignoresWalker && ChangelogWalk::serves($this->shop, $queue->id);
    }

    /** Unless it shares the slice with its sources, a view would index its backlog from old data, and then again. */
    private function mustWait(ViewQueue $queue, int $version): bool
    {
        $sources = array_intersect_key($this->unfinished, array_flip($this->views->sourcesOf($queue->id)));
        $isBehind = fn (ViewQueue $source): bool => $this->isWalked($queue) && $this->isSliced($source)
            ? isset($this->waiting[$source->id])
            : $this->state->due->hasDueRows($source);
        return array_filter($sources, $isBehind) && $queue->log->exceeds($this->state->size->current(), $version);
    }

    /**
     * A small slice has only the changes that arrived during the large one before it.
     *
     * @return array<string, list<int>>
     */
    private function choose(): array
    {
        $takesPart = fn (ViewQueue $queue): bool => $this->isSliced($queue) && $queue->log->exists();
        $queues = array_filter($this->queues, $takesPart);
        $arrived = $this->arrivedDuringLargeSlice($queues);
        $this->state->heads = [];
        if ($this->fitsSmallSlice($arrived)) {
            return $this->shareProducts($queues, $arrived);
        }
        return $this->shareProducts($queues, $this->beginLargeSlice($queues, $arrived));
    }

    /**
     * @param array<string, ViewQueue> $queues
     * @return array<string, list<int>> by view, the new entities; empty unless the previous slice was large
     */
    private function arrivedDuringLargeSlice(array $queues): array
    {
        $arrived = [];
        foreach (array_intersect_key($queues, $this->state->heads) as $id => $queue) {
            $arrived[$id] = $queue->log->newest(max($queue->reloadVersion(), $this->state->heads[$id]), self::MAX_NEW);
        }
        return $arrived;
    }

    /** @param array<string, list<int>> $arrived */
    private function fitsSmallSlice(array $arrived): bool
    {
        if (!$arrived) {
            return false;
        }
        $most = max(array_map('count', [...array_values($arrived), ...array_values($this->earlier)]));
        return $most > 0 && $most <= SliceSize::SMALL;
    }

    /**
     * Every view contributes its newest changes, and its oldest, so that its version advances.
     *
     * @param array<string, ViewQueue> $queues
     * @param array<string, list<int>> $arrived
     * @return array<string, list<int>> by view, the entities that it contributes
     */
    private function beginLargeSlice(array $queues, array $arrived): array
    {
        $this->size = $this->state->size->beginLargeSlice($this->state->plan, $this->state->slices);
        $contributed = [];
        foreach ($queues as $id => $queue) {
            $this->progress->add($id, count($arrived[$id] ?? []));
            $this->state->heads[$id] = $queue->log->head();
            $version = $queue->reloadVersion();
            $newest = $queue->log->newest($version, intdiv($this->size, 2));
            $contributed[$id] = [...$newest, ...$queue->log->oldest($version, $this->size - count($newest))];
        }
        return $contributed;
    }

    /**
     * @param array<string, ViewQueue> $queues
     * @param array<string, list<int>> $contributed
     * @return array<string, list<int>> by view, its own entities and those of all products in the slice
     */
    private function shareProducts(array $queues, array $contributed): array
    {
        $products = [];
        foreach (array_keys($queues) as $id) {
            $entities = [...$contributed[$id] ?? [], ...$this->earlier[$id] ?? []];
            $products = [...$products, ...$this->products->of($id, $entities)];
        }
        $products = $this->withRelatives($products);
        $chosen = [];
        foreach (array_keys($queues) as $id) {
            $chosen[$id] = Ids::distinct([...$contributed[$id] ?? [], ...$this->products->entitiesIn($id, $products)]);
        }
        return $chosen;
    }

    /**
     * Indexing a product causes changes of its parents and children in the later views.
     *
     * @param list<int> $products
     * @return list<int>
     */
    private function withRelatives(array $products): array
    {
        $products = $this->products->withParents(Ids::distinct($products));
        $maxChildren = self::CHILDREN * $this->state->size->current();
        $children = array_slice($this->products->children($products), 0, $maxChildren);
        return Ids::distinct([...$products, ...$children]);
    }
}
