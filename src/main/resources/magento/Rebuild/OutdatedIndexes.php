<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Rebuild;

use IndexerCoordinator\Cron\Repair\RequiredRebuilds;
use IndexerCoordinator\Cron\Shop\Shop;

/**
 * The indexes that must be rebuilt once more after an overlap. Invalidating them at once would start the next overlap,
 * so each waits until the marks on it and on its sources have gone.
 *
 * A standing mark has outlasted our whole rebuild, and may be dead. It causes no rebuild while it stays. On a source,
 * it does not delay the repair of a different overlap either.
 *
 * The wait for a source also ends if its rebuilds keep following each other. If that happens to the index itself, the
 * wait is reported instead, because a repair could empty the index.
 */
final class OutdatedIndexes
{
    /** Each index has its own record, since view updates and rebuilds write them under different locks. */
    private const FLAG = 'outdated_';

    public function __construct(private Shop $shop)
    {
    }

    /** @param array<string> $ids */
    public function add(array $ids, OutdatedRecord $record): void
    {
        foreach ($ids as $id) {
            $merged = OutdatedRecord::parse($this->shop->database->flag(self::FLAG . $id))->followedBy($record);
            $this->shop->database->setFlag(self::FLAG . $id, ['id' => bin2hex(random_bytes(8))] + $merged->fields());
        }
    }

    /** Whether the index will be invalidated, whatever becomes of the standing marks. */
    public function isCertain(string $id): bool
    {
        return OutdatedRecord::parse($this->shop->database->flag(self::FLAG . $id))->isCertain;
    }

    public function invalidateReady(): void
    {
        (new UnendedCollisions($this->shop))->review($this);
        if (!$this->shop->database->flagsStartingWith(self::FLAG)) {
            return;
        }
        // In Magento's order, so that the dependents of an invalidated index follow in the same call.
        foreach (array_keys($this->shop->indexers()) as $id) {
            $stored = $this->shop->database->flag(self::FLAG . $id);
            if ($stored) {
                $this->review($id, $stored['id'], OutdatedRecord::parse($stored));
            }
        }
    }

    private function review(string $id, string $token, OutdatedRecord $record): void
    {
        $marks = array_filter(IndexState::readAll($this->shop), fn (IndexState $state): bool => $state->isMarked);
        $marked = array_keys($marks);
        $before = $record->fields();
        $ours = array_filter($marked, (new PendingRebuilds($this->shop))->hasBegun(...));
        $record->noteMarks(array_diff_key($marks, array_flip($ours)));
        if (!array_intersect($marked, $this->shop->sharingIndex($id))) {
            $record->forgetMarks($this->shop->sharingIndex($id));
        }
        if ($this->isReady($id, $record, $marked)) {
            $this->invalidate($id, $record->countsOfRepair($marked), [...$record->standing, ...$record->recurring()]);
            $this->shop->database->deleteFlagContaining(self::FLAG . $id, $token);
            return;
        }
        if ($record->fields() === $before) {
            return;
        }
        $blockers = array_intersect($this->shop->sharingIndex($id), $record->recurring());
        if ($blockers) {
            (new UnrepairedIndexes($this->shop))->add($id, array_values($blockers));
        }
        $this->shop->database->replaceFlagContaining(self::FLAG . $id, $token, ['id' => $token] + $record->fields());
    }

    /** @param list<string> $marked */
    private function isReady(string $id, OutdatedRecord $record, array $marked): bool
    {
        $own = $this->shop->sharingIndex($id);
        if (array_intersect($marked, $own)) {
            return false;
        }
        $sources = (new IndexGraph($this->shop))->sourcesOf($id);
        $awaited = array_diff($marked, $record->recurring());
        if (array_intersect($awaited, array_diff($sources, $record->standing))) {
            return false;
        }
        $gone = array_diff($record->standing, $awaited);
        return $record->isCertain || array_intersect($gone, [...$own, ...$sources]);
    }

    /** @param list<string> $standing the marks for which its dependents do not wait either */
    private function invalidate(string $id, RepairCounts $counts, array $standing): void
    {
        $this->add((new IndexGraph($this->shop))->dependentsOf($id), new OutdatedRecord($counts, $standing));
        (new RequiredRebuilds($this->shop))->add([$id], 'a rebuild by another process may have left it outdated');
        (new PendingRebuilds($this->shop))->noteErasedMark($id);
        DueRepair::record($this->shop, $id, $counts);
    }
}
