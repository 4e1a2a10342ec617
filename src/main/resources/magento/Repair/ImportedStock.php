<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Shop\Shop;

/**
 * Checks the products whose stock an import has saved, which it does for every row. If nothing has changed, no trigger
 * fires. Yet the import writes to the stock index itself, and can overwrite what the stock view has just indexed.
 */
final class ImportedStock
{
    public function __construct(private Shop $shop, private Views $views)
    {
    }

    /** @param list<int> $products */
    public function check(array $products): void
    {
        $status = "IF({$this->shop->stockOption('manage_stock')}, is_in_stock, 1)";
        $sql = 'SELECT product_id FROM {cataloginventory_stock_status} indexed'
            . ' JOIN {cataloginventory_stock_item} item USING (product_id)'
            . ' JOIN {catalog_product_entity} ON entity_id = product_id'
            . ' WHERE product_id IN (?) AND NOT ' . Products::IS_COMPOSITE
            . " AND (indexed.stock_status <> $status OR indexed.qty <> GREATEST(item.qty, 0))";
        $suspects = (new Products($this->shop->database))->select($sql, $products);
        $this->views->changed($suspects, [Views::STOCK]);
        (new SavedStock($this->shop, $this->views))->check($products);
        (new BundleStock($this->shop, $this->views))->check($products);
    }
}
