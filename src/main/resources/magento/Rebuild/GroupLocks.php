<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Rebuild;

use IndexerCoordinator\Cron\Shop\ApplicationLocks;
use IndexerCoordinator\Cron\Shop\Hooks;
use IndexerCoordinator\Cron\Shop\Shop;
use Magento\Indexer\Model\ProcessManager;

/** Holds Magento's application locks of a whole group during a rebuild, so that manual reindexes take turns with it. */
final class GroupLocks
{
    /** @var list<string> */
    private array $group;

    /** @param array<string> $ids the indexers that the run's own locks cover */
    public function __construct(private Shop $shop, private ApplicationLocks $locks, array $ids)
    {
        $this->group = array_values(array_unique(array_merge(...array_map($shop->sharingIndex(...), $ids))));
        if ($locks->areReliable()) {
            KeptLocks::install($shop, $locks->manager);
        }
    }

    /**
     * Takes all locks or none, without waiting.
     *
     * @return string|null the indexer whose lock another process holds
     */
    public function acquireFor(string $id): ?string
    {
        if (!$this->locks->areReliable()) {
            return $this->firstHeld($this->shop->sharingIndex($id)); // Magento itself would wait for these.
        }
        foreach ($this->group as $member) {
            if (!KeptLocks::keep(ApplicationLocks::INDEXER . $member)) {
                $this->release();
                return $member;
            }
        }
        $this->invalidateDeadMarks();
        if (!$this->locks->survivesFork(ApplicationLocks::INDEXER . $id)) {
            Hooks::attempt('limit of one thread', fn () => $this->useOneThread($id));
        }
        return null;
    }

    public function release(): void
    {
        KeptLocks::releaseAll();
    }

    /** @param list<string> $ids */
    private function firstHeld(array $ids): ?string
    {
        foreach ($ids as $id) {
            if ($this->locks->isHeld(ApplicationLocks::INDEXER . $id)) {
                return $id;
            }
        }
        return null;
    }

    /** Magento reads "working" as invalid only while the lock is free, so our locks would make these marks look alive. */
    private function invalidateDeadMarks(): void
    {
        $placeholders = implode(', ', array_fill(0, count($this->group), '?'));
        $this->shop->database->execute(
            "UPDATE {indexer_state} SET status = 'invalid' WHERE status = 'working' AND indexer_id IN ($placeholders)",
            $this->group
        );
    }

    /** Magento never marks an index valid if its lock was lost during the rebuild. */
    private function useOneThread(string $id): void
    {
        $limit = function () use ($id): void {
            if ($this->threadsCount > 1) {
                $this->threadsCount = 1;
                echo "$id: using one thread, because a fork would drop the application lock\n";
            }
        };
        $limit->bindTo($this->shop->objects->get(ProcessManager::class), ProcessManager::class)();
    }
}
