<?php

declare(strict_types=1);

namespace IndexerCoordinator\Fake;

/** Reads a batch of entity ids as Magento 2.4.6 does: the lowest ids of the whole range. */
class Walker
{
    public function __construct(private Storage $storage)
    {
    }

    /** @return list<int> */
    public function walk(Stub $changelog, int $from, int $to, int $batchSize): array
    {
        // Under REPEATABLE READ, Magento 2.4.7 waits for uncommitted rows.
        $locking = Storage::setting('locking-read') === '' ? '' : 'LOCK IN SHARE MODE';
        return $this->storage->query("SELECT DISTINCT entity_id FROM m2_{$changelog->getName()}
            WHERE version_id > $from AND version_id <= $to ORDER BY entity_id LIMIT $batchSize $locking");
    }
}
