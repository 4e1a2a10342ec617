<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Rebuild;

use IndexerCoordinator\Cron\Shop\Shop;

/**
 * Our rebuild erases the mark of a foreign one on the same index, so its repair can end before that rebuild does.
 * Magento's command marks a shared index valid in any case, and that late write shows that the repair came too early.
 */
final class UnendedCollisions
{
    private const FLAG = 'collision_';
    /** After this time, the other process has died, or has ended without a trace. */
    private const MAX_SECONDS = 6 * 3600;

    public function __construct(private Shop $shop)
    {
    }

    public function has(string $id): bool
    {
        return (bool) $this->shop->database->flag($this->flagOf($id));
    }

    /**
     * Call this after each of our rebuilds that the foreign one may have outlasted.
     *
     * @param list<string> $standing the marks that may be dead
     */
    public function await(string $id, RepairCounts $counts, array $standing): void
    {
        $own = $this->shop->sharingIndex($id);
        if (count($own) === 1) {
            return;
        }
        $this->shop->database->setFlag($this->flagOf($id), [
            'since' => $this->shop->database->flag($this->flagOf($id))['since'] ?? time(),
            'stamp' => IndexState::readAll($this->shop)[$own[0]]->stamp,
            'counts' => $counts->byCause,
            'standing' => $standing,
        ]);
    }

    public function forget(string $id): void
    {
        $this->shop->database->setFlag($this->flagOf($id), []);
    }

    public function review(OutdatedIndexes $outdated): void
    {
        $records = array_intersect_key($this->shop->database->flagsStartingWith(self::FLAG), $this->shop->indexers());
        foreach ($records as $id => $record) {
            $hasEnded = IndexState::readAll($this->shop)[$id]->showsRebuildSince($record['stamp']);
            if ((new PendingRebuilds($this->shop))->hasBegun($id)) {
                continue;
            }
            if ($this->shop->database->flag($this->flagOf($id)) !== $record) {
                continue; // Our own rebuild has just ended, and has written the new stamp.
            }
            if ($hasEnded) {
                $this->repairOrReport($id, $record, $outdated);
            }
            if ($hasEnded || time() - $record['since'] > self::MAX_SECONDS) {
                $this->forget($id);
            }
        }
    }

    /** @param array<string, mixed> $record */
    private function repairOrReport(string $id, array $record, OutdatedIndexes $outdated): void
    {
        $counts = new RepairCounts($record['counts']);
        $cause = RepairCounts::collisionOn($id);
        if ($counts->isExhausted($cause)) {
            (new UnrepairedIndexes($this->shop))->add($id, $this->shop->sharingIndex($id));
        } else {
            $outdated->add([$id], new OutdatedRecord($counts, $record['standing'], causes: [$id => $cause]));
        }
    }

    private function flagOf(string $id): string
    {
        return self::FLAG . $this->shop->sharingIndex($id)[0];
    }
}
