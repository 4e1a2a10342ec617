<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use IndexerCoordinator\Cron\Shop\Shop;

/** Invalidates indexers in place of a repair that is too large. */
final class RequiredRebuilds
{
    /**
     * Followed by the id of a suspended indexer, because invalidating one would resume it. Each has its own record,
     * since view updates and rebuilds write them under different locks.
     */
    private const FLAG = 'required_rebuild_';

    public function __construct(private Shop $shop)
    {
    }

    /** @param list<string> $ids also those that are being rebuilt, because that rebuild may have missed the damage */
    public function add(array $ids, string $reason): void
    {
        foreach (array_intersect($ids, array_keys($this->shop->indexers())) as $id) {
            if (!$this->invalidate($id, $reason)) {
                $this->shop->database->setFlag(self::FLAG . $id, ['reason' => $reason]);
            }
        }
    }

    public function invalidateResumed(): void
    {
        foreach (array_keys($this->shop->indexers()) as $id) {
            $reason = $this->shop->database->flag(self::FLAG . $id)['reason'] ?? null;
            if ($reason !== null && $this->invalidate($id, $reason)) {
                $this->shop->database->setFlag(self::FLAG . $id, []);
            }
        }
    }

    /** Returns false if the indexer is suspended. */
    private function invalidate(string $id, string $reason): bool
    {
        $indexer = $this->shop->indexer($id);
        if ($indexer->getStatus() === 'suspended') {
            echo "$id: will be invalidated once it is resumed, because $reason\n";
            return false;
        }
        if (!$indexer->isInvalid()) {
            echo "$id: invalidated, because $reason\n";
            $indexer->getState()->setStatus('invalid')->save();
        }
        return true;
    }
}
