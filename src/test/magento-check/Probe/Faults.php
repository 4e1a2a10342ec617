<?php

declare(strict_types=1);

namespace IndexerCoordinator\Probe;

use Magento\Catalog\Model\Indexer\Product\Price;
use Magento\CatalogInventory\Model\Indexer\Stock;
use RuntimeException;

/** Injects a fault once for each file var/probe/POINT.FAULT. */
class Faults
{
    /** Runs after an index is written and before its purge. A replay of the stock view yields no tags. */
    public function afterExecute(object $action, mixed $result): mixed
    {
        if ($action instanceof Stock) {
            self::inject('stock');
        } elseif ($action instanceof Price) {
            self::inject('price');
        }
        return $result;
    }

    public static function inject(string $point): void
    {
        foreach (glob(BP . "/var/probe/$point.*") ?: [] as $file) {
            unlink($file);
            match (pathinfo($file, PATHINFO_EXTENSION)) {
                'kill' => posix_kill(getmypid(), SIGKILL),
                'hang' => sleep(600),
                'pause' => sleep(30),
                default => throw new RuntimeException('injected failure'),
            };
        }
    }
}
