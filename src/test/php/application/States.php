<?php

declare(strict_types=1);

namespace IndexerCoordinator\Fake;

use Closure;

/** Stores statuses as Magento does: with events, and with locks if the setting "application-lock" is present. */
final class States
{
    /** @var array<string, array<string, array<string, string>>> by event */
    public array $observers = [];

    /** @param Closure(): object $lockManager */
    public function __construct(private Storage $storage, private Closure $lockManager)
    {
    }

    public function isAbandoned(string $lock, ?string $status): bool
    {
        return $status === 'working' && self::usesLocks() && !($this->lockManager)()->isLocked($lock);
    }

    public function lockFor(string $lock, string $status): void
    {
        if (!self::usesLocks()) {
            return;
        }
        if ($status === 'working') {
            ($this->lockManager)()->lock($lock);
        } else {
            ($this->lockManager)()->unlock($lock);
        }
    }

    /** @param int $skew seconds by which this process's clock is ahead */
    public function setIndexer(string $id, string $status, int $skew = 0): void
    {
        $this->lockFor("INDEXER$id", $status);
        $this->dispatch('indexer_state_save_before', $id);
        $this->storage->query("UPDATE m2_indexer_state SET status = '$status',
            updated = UTC_TIMESTAMP() + INTERVAL $skew SECOND WHERE indexer_id = '$id'");
        $this->dispatch('indexer_state_save_after', $id);
    }

    private function dispatch(string $name, string $id): void
    {
        $event = new Stub(getName: $name, getData: new Stub(getIndexerId: $id));
        foreach ($this->observers[$name] ?? [] as $observer) {
            (new $observer['instance']())->execute(new Stub(getEvent: $event));
        }
    }

    private static function usesLocks(): bool
    {
        return Storage::setting('application-lock') !== '';
    }
}
