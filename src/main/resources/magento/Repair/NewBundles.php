<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Catalog\Salability;
use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Shop\Shop;
use Magento\Framework\Module\Manager as Modules;
use Magento\InventoryBundleProductIndexer\Indexer\OptionsStatusSelectBuilder;

/**
 * Since 2.4.7, a rebuild gives every bundle a row in each non-default stock, but an update does so only if a child has
 * a source there. Search counts a product without a row as in stock, which matters if sold-out products are shown.
 */
final class NewBundles
{
    public function __construct(private Shop $shop, private Views $views)
    {
    }

    /** @param list<int> $products those that a view has just indexed */
    public function addMissingRows(array $products): void
    {
        $isAffected = $products && $this->shop->showsSoldOut() && class_exists(OptionsStatusSelectBuilder::class)
            && $this->shop->objects->get(Modules::class)->isEnabled('Magento_InventoryBundleProductIndexer');
        foreach ($isAffected ? (new Salability($this->shop))->ownStocks() : [] as $stock) {
            $this->addTo("{inventory_stock_$stock}", $products);
        }
    }

    /** @param list<int> $products */
    private function addTo(string $stock, array $products): void
    {
        $finder = new Products($this->shop->database);
        $childInStock = "SELECT 1 FROM {catalog_product_relation} JOIN {catalog_product_entity} child
            ON child.entity_id = child_id JOIN $stock USING (sku) WHERE parent_id = e.{$finder->linkColumn()}";
        $sql = "SELECT entity_id FROM {catalog_product_entity} e LEFT JOIN $stock s USING (sku)
            WHERE entity_id IN (?) AND type_id = 'bundle' AND s.sku IS NULL AND NOT EXISTS ($childInStock)";
        if ($bundles = $finder->select($sql, $products)) {
            // Queued first, in case the run is killed.
            $view = $this->views->firstScheduled(Views::PRICE, Views::SEARCH);
            $this->views->changed($bundles, [$view]);
            $this->shop->database->execute("INSERT IGNORE INTO $stock (sku, quantity, is_salable)
                SELECT sku, 0, 0 FROM {catalog_product_entity} WHERE entity_id IN (" . implode(',', $bundles) . ')');
        }
    }
}
