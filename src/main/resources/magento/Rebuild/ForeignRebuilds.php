<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Rebuild;

use IndexerCoordinator\Cron\Shop\Hooks;
use IndexerCoordinator\Cron\Shop\Shop;

/** Finds the indexes that other processes rebuild during one of our rebuilds. */
final class ForeignRebuilds
{
    /** @var array<string, IndexState> */
    public readonly array $atStart;
    /** @var array<string, string> by indexer that this process has saved, the stamp that it has left */
    private array $ownStamps = [];
    /** @var array<string, string> by indexer, the foreign status that this process has overwritten */
    private array $overwritten = [];

    /** @param list<string> $own the indexers whose index this process rebuilds */
    public function __construct(private Shop $shop, private array $own)
    {
        $this->atStart = IndexState::readAll($shop);
        $observe = fn () => StateSaves::observe($shop, $this->beforeSave(...), $this->afterSave(...));
        Hooks::attempt('observer of indexer states', $observe);
    }

    /**
     * @param array<string, IndexState> $now
     * @return list<string> the indexers on which a foreign rebuild has begun or ended
     */
    public function active(array $now): array
    {
        return array_keys(array_filter($now, $this->isActive(...), ARRAY_FILTER_USE_BOTH));
    }

    /**
     * @param array<string, IndexState> $now
     * @return list<string> the other indexers that were marked all the time. Their process is slow, or has died.
     */
    public function standing(array $now): array
    {
        $marked = array_keys(array_filter($now, fn (IndexState $state): bool => $state->isMarked));
        return array_values(array_diff($marked, $this->active($now), $this->own));
    }

    /** Whether a foreign rebuild of our own index was seen to end, and no further one to begin. */
    public function hasCollisionEnded(): bool
    {
        $statuses = array_intersect_key($this->overwritten, array_flip($this->own));
        return $statuses && !in_array('working', $statuses, true);
    }

    private function isActive(IndexState $state, string $id): bool
    {
        $isRewritten = isset($this->overwritten[$id]) || $this->hasForeignStamp($state, $id);
        if (in_array($id, $this->own, true)) {
            // If the observer is inactive, our own rebuild must not pass for a foreign one.
            return $isRewritten && $this->ownStamps;
        }
        return $isRewritten || $state->isMarked !== $this->atStart[$id]->isMarked;
    }

    private function hasForeignStamp(IndexState $state, string $id): bool
    {
        return $state->showsRebuildSince($this->ownStamps[$id] ?? $this->atStart[$id]->stamp);
    }

    private function beforeSave(string $id): void
    {
        $state = IndexState::readAll($this->shop)[$id] ?? null;
        if ($state !== null && $this->hasForeignStamp($state, $id)) {
            $this->overwritten[$id] = $state->status;
        }
    }

    private function afterSave(string $id): void
    {
        if (isset($this->atStart[$id])) {
            $this->ownStamps[$id] = IndexState::readAll($this->shop)[$id]->stamp;
        }
    }
}
