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
 */
final class OutdatedIndexes
{
    /** Each index has its own record, since view updates and rebuilds write them under different locks. */
    private const FLAG = 'outdated_';

    public function __construct(private Shop $shop)
    {
    }

    /**
     * @param list<string> $ids
     * @param list<string> $standing
     */
    public function add(array $ids, array $standing): void
    {
        $this->store($ids, $standing, ['certain' => true]);
    }

    /**
     * @param list<string> $ids
     * @param list<string> $standing
     */
    public function addOnceMarkGoes(array $ids, array $standing): void
    {
        $this->store($ids, $standing, []);
    }

    public function invalidateReady(): void
    {
        if (!$this->shop->database->flagsStartingWith(self::FLAG)) {
            return;
        }
        // In Magento's order, so that the dependents of an invalidated index follow in the same call.
        foreach (array_keys($this->shop->indexers()) as $id) {
            $record = $this->shop->database->flag(self::FLAG . $id);
            if ($record && $this->isReady($id, $record)) {
                $this->invalidate($id, $record);
            }
        }
    }

    /** @param array<string, mixed> $record */
    private function isReady(string $id, array $record): bool
    {
        $states = IndexState::readAll($this->shop);
        $marked = array_keys(array_filter($states, fn (IndexState $state): bool => $state->isMarked));
        $own = $this->shop->sharingIndex($id);
        $sources = (new IndexGraph($this->shop))->sourcesOf($id);
        if (array_intersect($marked, [...$own, ...array_diff($sources, $record['standing'])])) {
            return false;
        }
        $gone = array_diff($record['standing'], $marked);
        return isset($record['certain']) || array_intersect($gone, [...$own, ...$sources]);
    }

    /** @param array<string, mixed> $record */
    private function invalidate(string $id, array $record): void
    {
        $this->add((new IndexGraph($this->shop))->dependentsOf($id), $record['standing']);
        (new RequiredRebuilds($this->shop))->add([$id], 'a manual reindex may have left it outdated');
        (new PendingRebuilds($this->shop))->noteErasedMark($id);
        $this->shop->database->deleteFlagContaining(self::FLAG . $id, $record['id']);
    }

    /**
     * @param list<string> $ids
     * @param list<string> $standing
     * @param array<string, true> $facts
     */
    private function store(array $ids, array $standing, array $facts): void
    {
        foreach ($ids as $id) {
            $record = $this->shop->database->flag(self::FLAG . $id);
            $record['id'] = bin2hex(random_bytes(8));
            $record['standing'] = array_values(array_unique([...$record['standing'] ?? [], ...$standing]));
            $this->shop->database->setFlag(self::FLAG . $id, $record + $facts);
        }
    }
}
