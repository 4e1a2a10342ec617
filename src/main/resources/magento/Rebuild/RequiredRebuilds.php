<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Rebuild;

use IndexerCoordinator\Cron\Shop\Shop;

/** Invalidates indexers in place of a repair that is too large. */
final class RequiredRebuilds
{
    /** By suspended indexer, the reason. Invalidating one would resume it. */
    private const FLAG = 'required_rebuilds';

    public function __construct(private Shop $shop)
    {
    }

    /** @param list<string> $ids also those that are being rebuilt, because that rebuild may have missed the damage */
    public function add(array $ids, string $reason): void
    {
        $this->invalidate(array_fill_keys($ids, $reason));
    }

    public function invalidateResumed(): void
    {
        $this->invalidate([]);
    }

    /** @param array<string, string> $reasons by indexer */
    private function invalidate(array $reasons): void
    {
        $stored = $this->shop->database->flag(self::FLAG);
        $suspended = [];
        foreach (array_intersect_key($stored + $reasons, $this->shop->indexers()) as $id => $reason) {
            $indexer = $this->shop->indexer($id);
            if ($indexer->getStatus() === 'suspended') {
                echo "$id: will be invalidated once it is resumed, because $reason\n";
                $suspended[$id] = $reason;
            } elseif (!$indexer->isInvalid()) {
                echo "$id: invalidated, because $reason\n";
                $indexer->getState()->setStatus('invalid')->save();
            }
        }
        if ($suspended !== $stored) {
            $this->shop->database->setFlag(self::FLAG, $suspended);
        }
    }
}
