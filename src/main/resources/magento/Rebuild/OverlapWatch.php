<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Rebuild;

use IndexerCoordinator\Cron\Shop\Shop;

/**
 * Decides which indexes were built too early, because a foreign rebuild overlapped one of ours. If the foreign one was
 * of the same index or of a source, that is our index. If it was of a dependent, it is that dependent.
 */
final class OverlapWatch
{
    private PendingRebuilds $pending;
    private ForeignRebuilds $foreign;
    private IndexGraph $graph;
    /** @var list<string> */
    private array $own;
    /** @var list<string> the indexers that others have rebuilt while this rebuild was waiting or interrupted */
    private array $earlier = [];

    /**
     * Call this just before the rebuild.
     *
     * @param bool $holdsLocks whether this process has the group's application locks, so that existing marks are dead
     */
    public function __construct(private Shop $shop, private string $id, private bool $holdsLocks)
    {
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
        $now = IndexState::readAll($this->shop);
        $standing = $this->foreign->standing($now);
        $outdated = new OutdatedIndexes($this->shop);
        $outdated->add($this->outdatedBy([...$this->earlier, ...$this->foreign->active($now)]), $standing);
        if (!$this->holdsLocks) {
            $outdated->addOnceMarkGoes($this->outdatedBy($standing), $standing);
        }
        $this->pending->forget($this->id);
    }

    /** The next attempt finds all other overlaps itself. */
    public function fail(): void
    {
        if (array_intersect($this->own, $this->foreign->active(IndexState::readAll($this->shop)))) {
            $this->pending->noteCollision($this->id);
        }
    }

    /**
     * @param list<string> $overlapping
     * @return list<string>
     */
    private function outdatedBy(array $overlapping): array
    {
        $outdated = array_values(array_intersect($this->graph->dependentsOf($this->id), $overlapping));
        if (array_intersect($overlapping, [...$this->own, ...$this->graph->sourcesOf($this->id)])) {
            $outdated[] = $this->id;
        }
        return $outdated;
    }
}
