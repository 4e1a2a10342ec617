<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Rebuild;

use IndexerCoordinator\Cron\Purge\RebuildPurges;
use IndexerCoordinator\Cron\Shop\Shop;

/** Marks the next rebuild of an index as a repair, and keeps its counts through failures and kills. */
final class DueRepair
{
    private const FLAG = 'due_repair_';

    private function __construct(
        private Shop $shop,
        private string $flag,
        private string $token,
        public readonly RepairCounts $counts
    ) {
    }

    /** Call this after the invalidation, because the record of a valid index is obsolete. */
    public static function record(Shop $shop, string $id, RepairCounts $counts): void
    {
        $record = ['id' => bin2hex(random_bytes(8)), 'counts' => $counts->byCause];
        $shop->database->setFlag(self::FLAG . $shop->sharingIndex($id)[0], $record);
    }

    public static function find(Shop $shop, string $id): ?self
    {
        $flag = self::FLAG . $shop->sharingIndex($id)[0];
        $record = $shop->database->flag($flag);
        return $record ? new self($shop, $flag, $record['id'], new RepairCounts($record['counts'])) : null;
    }

    /** A foreign process may have rebuilt the index instead. */
    public static function discardObsolete(Shop $shop, RebuildPurges $purges): void
    {
        $isPending = fn (string $id): bool => !$shop->indexer($id)->isValid() || $purges->hasLostTags($id);
        $records = array_intersect_key($shop->database->flagsStartingWith(self::FLAG), $shop->indexers());
        foreach ($records as $id => $record) {
            if (!array_filter($shop->sharingIndex($id), $isPending)) {
                $shop->database->deleteFlagContaining(self::FLAG . $id, $record['id']);
            }
        }
    }

    /** Deletes the record, unless that of the next repair has replaced it. */
    public function discard(): void
    {
        $this->shop->database->deleteFlagContaining($this->flag, $this->token);
    }
}
