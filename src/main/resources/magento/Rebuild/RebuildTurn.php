<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Rebuild;

use IndexerCoordinator\Cron\Shop\ApplicationLocks;
use IndexerCoordinator\Cron\Shop\CronLocks;
use IndexerCoordinator\Cron\Shop\Shop;

/** Waits for the rebuilds of other processes, without holding a lock that they could need. */
final class RebuildTurn
{
    /** How long a run waits. Without application locks, a mark of this age may belong to a process that has died. */
    public const MAX_WAIT_SECONDS = 3600;

    private const SECONDS_PER_PASS = 60;
    private const POLL_MICROSECONDS = 500000;

    private ApplicationLocks $locks;

    /** @param list<string> $ids the indexers that no other process may be rebuilding */
    public function __construct(private Shop $shop, private array $ids)
    {
        $this->locks = new ApplicationLocks($shop);
    }

    /**
     * Returns true if no other process is rebuilding, and then keeps cron out until this process exits. Otherwise,
     * it waits for a while and returns false, because the rebuild needs a process that has read nothing outdated.
     */
    public function tryToTake(): bool
    {
        $busy = $this->busyIndexers();
        if ($busy) {
            printf("waiting for another process, which is rebuilding %s\n", implode(', ', $busy));
            $deadline = $this->shop->now() + self::SECONDS_PER_PASS;
            while ($this->busyIndexers() && $this->shop->now() < $deadline) {
                usleep(self::POLL_MICROSECONDS);
            }
            return false;
        }
        if (!(new CronLocks($this->shop))->exclude(Shop::REINDEX_INVALID)) {
            echo "waiting for Magento's cron, which is rebuilding; remove the index group from the crontab\n";
            return false;
        }
        return true;
    }

    /** Whether the indexer is marked as working, and nothing shows that its process is alive. */
    public function hasDoubtfulMark(string $id): bool
    {
        return !$this->locks->areEnabled()
            && $this->shop->indexer($id)->getStatus() === 'working'
            && !in_array($id, $this->busyIndexers(), true);
    }

    /** @return array<string> */
    private function busyIndexers(): array
    {
        if ($this->locks->areEnabled()) {
            $isLocked = fn (string $id): bool => $this->locks->isHeld(ApplicationLocks::INDEXER . $id);
            return array_filter($this->ids, $isLocked);
        }
        $sql = "SELECT indexer_id FROM {indexer_state}
            WHERE status = 'working' AND updated > UTC_TIMESTAMP() - INTERVAL ? SECOND";
        return array_intersect($this->ids, $this->shop->database->column($sql, [self::MAX_WAIT_SECONDS]));
    }
}
