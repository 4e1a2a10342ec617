<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Rebuild;

use IndexerCoordinator\Cron\Repair\RequiredRebuilds;
use IndexerCoordinator\Cron\Shop\Shop;

/**
 * Keeps the evidence of overlaps until a rebuild is complete, through deferrals, failures and kills. Each record has
 * the stamps of the index's dependents from when the rebuild was first due.
 */
final class PendingRebuilds
{
    private const FLAG = 'pending_rebuild_';

    public function __construct(private Shop $shop)
    {
    }

    public function noteDue(string $id): void
    {
        $this->update($id, []);
    }

    /**
     * The rebuild is due, and a foreign one may still be running without its mark. Magento's command marks a shared
     * index valid even if it was invalidated meanwhile.
     */
    public function noteErasedMark(string $id): void
    {
        $this->update($id, ['distrusted' => count($this->shop->sharingIndex($id)) > 1]);
    }

    /** @return array{dependents: array<string, string>, collided?: true} the evidence so far */
    public function noteBegun(string $id): array
    {
        return $this->update($id, ['begun' => true]);
    }

    public function hasBegun(string $id): bool
    {
        return isset($this->shop->database->flag($this->flagOf($id))['begun']);
    }

    /** Another process may be building the same index, and our rebuild erases its mark. */
    public function noteCollision(string $id): void
    {
        $this->update($id, ['collided' => true]);
        $this->noteErasedMark($id);
    }

    /** A foreign rebuild that is still running can mark the index valid, and must not cancel the next attempt. */
    public function noteFailure(string $id): void
    {
        $record = $this->shop->database->flag($this->flagOf($id));
        if ($record['distrusted'] ?? false) {
            unset($record['begun']);
            $this->shop->database->setFlag($this->flagOf($id), $record);
        }
    }

    public function forget(string $id): void
    {
        $this->shop->database->setFlag($this->flagOf($id), []);
    }

    /** Handles the indexes that have become valid before our rebuild began. */
    public function review(): void
    {
        $records = array_intersect_key($this->shop->database->flagsStartingWith(self::FLAG), $this->shop->indexers());
        $isPending = fn (string $id): bool => !$this->shop->indexer($id)->isValid();
        foreach ($records as $id => $record) {
            if (isset($record['begun']) || array_filter($this->shop->sharingIndex($id), $isPending)) {
                continue;
            }
            if ($record['distrusted'] ?? false) {
                // Only once, because a wrapper rebuilds without noting that it has begun.
                (new RequiredRebuilds($this->shop))->add([$id], 'a manual reindex may have erased its invalidation');
                $this->update($id, ['distrusted' => false]);
            } else {
                $this->forget($id);
            }
        }
    }

    /**
     * @param array<string, bool> $facts
     * @return array<string, mixed>
     */
    private function update(string $id, array $facts): array
    {
        $record = $facts + $this->shop->database->flag($this->flagOf($id));
        $record['dependents'] ??= $this->stampsOfDependents($id);
        $this->shop->database->setFlag($this->flagOf($id), $record);
        return $record;
    }

    /** @return array<string, string> */
    private function stampsOfDependents(string $id): array
    {
        $dependents = array_flip((new IndexGraph($this->shop))->dependentsOf($id));
        $states = array_intersect_key(IndexState::readAll($this->shop), $dependents);
        return array_map(fn (IndexState $state): string => $state->stamp, $states);
    }

    private function flagOf(string $id): string
    {
        return self::FLAG . $this->shop->sharingIndex($id)[0];
    }
}
