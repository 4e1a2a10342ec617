<?php

declare(strict_types=1);

namespace IndexerCoordinator\Probe;

/**
 * Lets a page request finish before the purge that follows an update. Magento can otherwise render a page before the
 * update and cache it after the purge, whoever runs the indexers, and the storefront check would fail at random.
 */
class Visits
{
    private const LOCK = BP . '/var/probe/visit';

    public function afterExecute(object $action, mixed $result): mixed
    {
        if (file_exists(self::LOCK)) {
            $lock = fopen(self::LOCK, 'r');
            flock($lock, LOCK_SH);
            fclose($lock);
        }
        return $result;
    }

    public function afterExecuteFull(object $action, mixed $result): mixed
    {
        return $this->afterExecute($action, $result);
    }
}
