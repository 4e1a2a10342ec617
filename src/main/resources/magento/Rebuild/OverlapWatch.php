<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Rebuild;

use IndexerCoordinator\Cron\Shop\Shop;

/**
 * Decides which indexes were built too early, because a foreign rebuild overlapped one of ours. If the foreign one was
 * of the same index or of a source, that is our index. If it was of a dependent, it is that dependent.
 *
 * Only a repair of our own index can order itself again, so only that one is refused once its cause is exhausted.
 */
final class OverlapWatch
{
    private PendingRebuilds $pending;
    private ForeignRebuilds $foreign;
    private IndexGraph $graph;
    private OutdatedIndexes $outdated;
    /** @var list<string> */
    private array $own;
    /** @var list<string> the indexers that others have rebuilt while this rebuild was waiting or interrupted */
    private array $earlier = [];
    /** @var array<string, IndexState> */
    private array $atEnd = [];
    /** @var list<string> */
    private array $standing = [];

    /**
     * Call this just before the rebuild.
     *
     * @param RepairCounts $counts empty after an ordinary invalidation
     * @param bool $holdsLocks whether this process has the group's application locks, so that existing marks are dead
     */
    public function __construct(
        private Shop $shop,
        private string $id,
        private RepairCounts $counts,
        private bool $holdsLocks
    ) {
        $this->outdated = new OutdatedIndexes($shop);
        $this->pending = new PendingRebuilds($shop);
        $this->graph = new IndexGraph($shop);
        $this->own = $shop->sharingIndex($id);
        $this->foreign = new ForeignRebuilds($shop, $this->own);
        if (!$holdsLocks && ($this->foreign->atStart[$id]->isMarked || $shop->isRebuilding($id))) {
            $this->pending->noteCollision($id);
        }
        $evidence = $this->pending->noteBegun($id);
        if (isset($evidence['collided'])) {
            $this->earlier[] = $id;
        }
        foreach (array_intersect_key($this->foreign->atStart, $evidence['dependents']) as $dependent => $state) {
            if ($state->showsRebuildSince($evidence['dependents'][$dependent])) {
                $this->earlier[] = $dependent;
            }
        }
    }

    public function complete(): void
    {
        $this->atEnd = IndexState::readAll($this->shop);
        $this->standing = $this->foreign->standing($this->atEnd);
        $active = [...$this->earlier, ...$this->foreign->active($this->atEnd)];
        $overlapping = $this->holdsLocks ? $active : [...$active, ...$this->standing];
        $inputs = array_intersect([...$this->own, ...$this->graph->sourcesOf($this->id)], $overlapping);
        $exhausted = array_values(array_filter($inputs, $this->isExhausted(...)));
        $causes = array_diff($inputs, $exhausted);

        foreach ($causes as $cause) {
            $this->outdated->add([$this->id], $this->recordOf($cause, $active));
        }
        foreach (array_intersect($this->graph->dependentsOf($this->id), $overlapping) as $dependent) {
            $this->outdated->add([$dependent], $this->recordOf($dependent, $active));
        }
        $this->awaitEndOfCollision($active);

        $unrepaired = new UnrepairedIndexes($this->shop);
        // Magento skips an index that another process has just marked.
        $hasRecovered = !$inputs && !$this->atEnd[$this->id]->isMarked && $unrepaired->has($this->id);
        if ($hasRecovered) {
            $this->outdateValidDependents();
            $unrepaired->remove($this->id);
        } elseif ($exhausted && !array_intersect($causes, $active)) {
            $unrepaired->add($this->id, $exhausted);
        }
        $this->pending->forget($this->id);
    }

    /** The next attempt finds all other overlaps itself. */
    public function fail(): void
    {
        if (array_intersect($this->own, $this->foreign->active(IndexState::readAll($this->shop)))) {
            $this->pending->noteCollision($this->id);
        }
        $this->pending->noteFailure($this->id);
    }

    /** @param list<string> $active */
    private function awaitEndOfCollision(array $active): void
    {
        $collisions = new UnendedCollisions($this->shop);
        if ($this->holdsLocks || $this->foreign->hasCollisionEnded()) {
            $collisions->forget($this->id);
        } elseif (array_intersect($this->own, $active) || $collisions->has($this->id)) {
            $collisions->await($this->id, $this->counts, $this->standing);
        }
    }

    /** @param list<string> $active */
    private function recordOf(string $foreign, array $active): OutdatedRecord
    {
        $isCertain = in_array($foreign, $active, true);
        $standing = $this->standing;
        if (!$isCertain) {
            // The end of any listed mark starts the repair.
            $mayStart = fn (string $id): bool => $id === $foreign || !$this->isExhausted($id);
            $standing = array_values(array_filter($standing, $mayStart));
        }
        $seen = [$foreign => [$this->atEnd[$foreign]->stamp]];
        return new OutdatedRecord($this->counts, $standing, $isCertain, [$foreign => $this->causeOf($foreign)], $seen);
    }

    private function causeOf(string $foreign): string
    {
        $index = $this->shop->sharingIndex($foreign)[0];
        return in_array($foreign, $this->own, true) ? RepairCounts::collisionOn($index) : $index;
    }

    private function isExhausted(string $foreign): bool
    {
        return $this->counts->isExhausted($this->causeOf($foreign));
    }

    /** They were built from the rows that this rebuild has just corrected. */
    private function outdateValidDependents(): void
    {
        $isValid = fn (string $id): bool => $this->atEnd[$id]->status === 'valid';
        $dependents = array_filter($this->graph->dependentsOf($this->id), $isValid);
        $this->outdated->add($dependents, new OutdatedRecord($this->counts, $this->standing));
    }
}
