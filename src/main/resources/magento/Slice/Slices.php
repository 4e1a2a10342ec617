<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Slice;

use IndexerCoordinator\Cron\Catalog\Ids;
use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Changelog\ChangelogWalk;
use IndexerCoordinator\Cron\Changelog\Slice;
use IndexerCoordinator\Cron\Changelog\VersionSet;
use IndexerCoordinator\Cron\Changelog\ViewQueue;
use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Shop\Shop;

/**
 * Divides a backlog into slices, so that a new change overtakes it. A slice is a set of products that passes through
 * all views. It is chosen when the first view with a backlog has its turn; without one, every view is updated whole.
 */
final class Slices
{
    /** More pending entities than this make a backlog. Once slices have begun, their size is the limit. */
    private const BACKLOG = 500;
    /** A run that is younger than this many seconds also takes on a backlog that arrived after its start. */
    private const MIN_RUN = 60;
    /** A slice takes at most this many children for each product of its size. */
    private const CHILDREN = 4;

    private Products $products;
    private SliceSize $size;
    private SliceProgress $progress;
    private int $runStartedAt;
    /** @var array<string, int> by view, the version up to which this run must index it */
    private array $due = [];

    private float $startedAt;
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

    /** @param array<string, ViewQueue> $queues */
    public function __construct(private Shop $shop, private array $queues, private Views $views)
    {
        $this->products = new Products($shop->database);
        $this->size = new SliceSize();
        $this->progress = new SliceProgress($shop);
        $this->runStartedAt = $shop->now();
    }

    public function begin(): void
    {
        $this->startedAt = microtime(true);
        $this->chosen = null;
        $this->earlier = $this->hadDueRows = $this->indexed = $this->unfinished = $this->waiting = [];
    }

    /** What the view indexes now, which may be nothing. Null means all of its pending changes. */
    public function of(ViewQueue $queue, int $version): ?Slice
    {
        $this->updateDue($queue);
        if ($this->mustWait($queue, $version)) {
            $this->unfinished[$queue->id] = $this->waiting[$queue->id] = $queue;
            return new Slice([], new VersionSet());
        }
        if (!$this->isSliced($queue) || ($this->chosen === null && !$this->hasBacklog($queue, $version))) {
            return null;
        }
        $this->chosen ??= $this->choose();
        $slice = $queue->log->slice($this->chosen[$queue->id] ?? [], $version);
        if (!$slice->entities) {
            $this->unfinished[$queue->id] = $queue;
        }
        return $slice;
    }

    /** @return list<int> the entities that the view is going to index before the next purge */
    public function upcoming(ViewQueue $queue): array
    {
        $chosen = $this->chosen[$queue->id] ?? null;
        return $chosen === null ? $queue->unprocessed() : $queue->unprocessedAmong($chosen);
    }

    /** @param list<int> $entities */
    public function indexed(ViewQueue $queue, array $entities, bool $wasSlice): void
    {
        $this->indexed[$queue->id] = ($this->indexed[$queue->id] ?? 0) + count($entities);
        if ($wasSlice) {
            $this->unfinished[$queue->id] = $queue;
        } elseif ($this->isSliced($queue)) {
            $this->earlier[$queue->id] = $entities;
        }
    }

    /**
     * Returns whether another slice follows.
     *
     * @param callable(): void $purge called if one does
     */
    public function end(callable $purge): bool
    {
        $count = fn (ViewQueue $queue): int => $queue->log->count($queue->reloadVersion());
        $remaining = array_filter(array_map($count, $this->unfinished));
        $isYoung = $this->shop->now() - $this->runStartedAt < self::MIN_RUN;
        $continues = array_filter($this->unfinished, $this->hasDueRows(...))
            || ($isYoung && max([0, ...array_values($remaining)]) > self::BACKLOG);
        if ($continues) {
            $purge();
        }
        if ($continues || $this->progress->slices > 0) {
            $seconds = microtime(true) - $this->startedAt;
            $this->progress->report($this->indexed, $seconds, $continues ? $remaining : [], !$this->size->isTiny());
            $this->size->adapt($seconds);
        }
        return $continues;
    }

    /** What a source causes in a view, while it indexes changes that are due, is due as well. */
    private function updateDue(ViewQueue $queue): void
    {
        $sources = array_intersect($this->views->sourcesOf($queue->id), array_keys($this->indexed));
        $isNew = !isset($this->due[$queue->id]) || array_intersect($sources, array_keys($this->hadDueRows, true));
        if ($isNew) {
            $this->due[$queue->id] = $queue->log->head();
        }
        $this->hadDueRows[$queue->id] = $isNew || $this->hasDueRows($queue);
    }

    /** The ids of a view that we do not know count as products. */
    private function isSliced(ViewQueue $queue): bool
    {
        return !in_array($queue->id, [Products::RULE_DEFINITIONS, Products::CATEGORY_TREE], true)
            && $this->isWalked($queue);
    }

    private function isWalked(ViewQueue $queue): bool
    {
        return !$queue->record->ignoresWalker && ChangelogWalk::serves($this->shop, $queue->id);
    }

    private function hasBacklog(ViewQueue $queue, int $version): bool
    {
        $limit = $this->progress->slices > 0 ? $this->size->usual : self::BACKLOG;
        return count($queue->log->entities($version, limit: $limit + 1)) > $limit;
    }

    private function hasDueRows(ViewQueue $queue): bool
    {
        return (bool) $queue->log->entities($queue->reloadVersion(), $this->due[$queue->id], limit: 1);
    }

    /** A view that keeps its walker would index its whole backlog from outdated sources, and then again. */
    private function mustWait(ViewQueue $queue, int $version): bool
    {
        $sources = array_intersect_key($this->unfinished, array_flip($this->views->sourcesOf($queue->id)));
        return $sources
            && ($this->isWalked($queue)
                ? array_intersect_key($sources, $this->waiting)
                : array_filter($sources, $this->hasDueRows(...)))
            && $this->hasBacklog($queue, $version);
    }

    /**
     * Every view contributes its newest changes, and its oldest, so that each slice advances its version.
     *
     * @return array<string, list<int>>
     */
    private function choose(): array
    {
        [$size, $own, $products] = [$this->size->next(), [], []];
        foreach ($this->queues as $id => $queue) {
            if ($this->isSliced($queue) && $queue->log->exists()) {
                $version = $queue->reloadVersion();
                $newest = $queue->log->newest($version, intdiv($size, 2));
                $own[$id] = [...$newest, ...$queue->log->oldest($version, $size - count($newest))];
                $products = [...$products, ...$this->products->of($id, [...$own[$id], ...$this->earlier[$id] ?? []])];
            }
        }
        // Indexing a product causes changes of its parents and children in the later views.
        $products = $this->products->withParents(Ids::distinct($products));
        $children = array_slice($this->products->children($products), 0, self::CHILDREN * $size);
        $products = Ids::distinct([...$products, ...$children]);
        foreach ($own as $id => $entities) {
            $own[$id] = Ids::distinct([...$entities, ...$this->products->entitiesIn($id, $products)]);
        }
        return $own;
    }
}
