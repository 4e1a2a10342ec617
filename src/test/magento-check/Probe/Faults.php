<?php

declare(strict_types=1);

namespace IndexerCoordinator\Probe;

use Magento\Catalog\Model\Indexer\Product\Eav;
use Magento\Catalog\Model\Indexer\Product\Price;
use Magento\CatalogInventory\Model\Indexer\Stock;
use Magento\CatalogSearch\Model\Indexer\Mview\Action as Search;
use Magento\InventoryIndexer\Indexer\Mview\Action as Inventory;
use RuntimeException;

/**
 * Injects a fault once for each file var/probe/POINT.FAULT, and every time for POINT.always.FAULT.
 * Logs each one to var/probe/injected.
 */
class Faults
{
    public function beforeExecute(object $action): void
    {
        if ($action instanceof Inventory) {
            self::inject('inventory');
        } elseif ($action instanceof Eav) {
            self::inject('attributes');
        }
    }

    /** Runs after an index is written and before its purge. A replay of the stock view yields no tags. */
    public function afterExecute(object $action, mixed $result): mixed
    {
        if ($action instanceof Stock) {
            self::inject('stock');
        } elseif ($action instanceof Price) {
            self::inject('price');
        } elseif ($action instanceof Search) {
            self::inject('search');
        }
        return $result;
    }

    public static function inject(string $point): void
    {
        foreach (glob(BP . "/var/probe/$point.*") ?: [] as $file) {
            self::log(basename($file));
            if (!str_contains(basename($file), '.always.')) {
                unlink($file);
            }
            match (pathinfo($file, PATHINFO_EXTENSION)) {
                'kill' => posix_kill(getmypid(), SIGKILL),
                'hang' => sleep(600),
                'pause' => sleep(30),
                'memory' => self::exhaustMemory(),
                default => throw new RuntimeException('injected failure'),
            };
        }
    }

    private static function exhaustMemory(): never
    {
        register_shutdown_function(static fn () => self::log(error_get_last()['message'] ?? ''));
        // The shop's own limit may be more than the machine has.
        ini_set('memory_limit', (string) (memory_get_usage(true) + 16 * 1024 * 1024));
        $blocks = [];
        while (true) {
            $blocks[] = random_bytes(1024 * 1024);
        }
    }

    private static function log(string $line): void
    {
        file_put_contents(BP . '/var/probe/injected', "$line\n", FILE_APPEND);
    }
}
