<?php

declare(strict_types=1);

namespace Magento\Inventory\Model\IsProductAssignedToStock;

use IndexerCoordinator\Fake\Storage;

/** Stands in for the cache of 2.4.9's inventory, which reads a product's stock assignment only once per process. */
class CacheStorage
{
    private array $cache = [];

    public function of(int $product): string
    {
        return $this->cache[$product] ??= Storage::setting('stock-assignment');
    }
}
