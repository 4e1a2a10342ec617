<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Catalog\Salability;
use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Shop\Shop;
use Magento\Framework\Module\Manager as Modules;
use Magento\Framework\Mview\View\ChangelogBatchWalker\IdsContext;
use Magento\InventoryBundleProductIndexer\Indexer\OptionsStatusSelectBuilder;
use Magento\InventoryBundleProductIndexer\Indexer\SelectBuilder;

/**
 * Before 2.4.7, Magento derives a bundle's row in a non-default stock from only the children that it is updating, so
 * one sold-out child hides the bundle. Queuing its other children instead would damage their other bundles.
 */
final class BundleStock
{
    private RepeatedRepair $repairs;

    public function __construct(private Shop $shop, private Views $views)
    {
        $this->repairs = new RepeatedRepair($shop, 'bundle_children', $this->correct(...), [
            Products::INVENTORY, Views::PRICE, Views::SEARCH,
        ]);
    }

    /** @param list<int> $products whose stock may have been saved */
    public function check(array $products): void
    {
        if ($this->faultyStocks()) {
            $sql = 'SELECT DISTINCT product_id FROM {catalog_product_bundle_selection} WHERE product_id IN (?)';
            $this->repairs->start($this->shop->database->ids($sql, $products));
        }
    }

    public function checkAgain(): void
    {
        $this->repairs->repeat();
    }

    /**
     * Writes the rows that Magento's query for a rebuild yields.
     *
     * @param list<int> $children
     */
    private function correct(array $children): void
    {
        $database = $this->shop->database;
        $family = (new Products($database))->withParents($children);
        foreach ($this->faultyStocks() as $stock) {
            $sql = "SELECT entity_id, rebuilt.is_salable <> s.is_salable AS flips FROM {$this->join($stock, $family)}
                JOIN {catalog_product_entity} e ON e.sku = s.sku
                WHERE rebuilt.quantity <> s.quantity OR rebuilt.is_salable <> s.is_salable";
            if ($wrong = array_column($database->rows($sql, []), 'flips', 'entity_id')) {
                // Queued first, in case the run is killed. No other index reads the quantity.
                $this->views->changed(array_keys(array_filter($wrong)), [Views::PRICE]);
                // The statement locks the rows that it reads, so it leaves out the other bundles.
                $database->execute("UPDATE {$this->join($stock, array_keys($wrong))}
                    SET s.quantity = rebuilt.quantity, s.is_salable = rebuilt.is_salable");
            }
        }
    }

    /**
     * @param list<int> $bundles
     * @return string an SQL join of their stored rows (s) and their correct rows (rebuilt)
     */
    private function join(int $stock, array $bundles): string
    {
        $rebuilt = $this->shop->objects->get(SelectBuilder::class)->execute($stock)
            ->where('parent_product_entity.entity_id IN (?)', $bundles);
        return "{inventory_stock_$stock} s JOIN ($rebuilt) rebuilt ON rebuilt.sku = s.sku";
    }

    /** @return list<int> */
    private function faultyStocks(): array
    {
        // The second class is the fix, which a patch can bring to an older version.
        $isFaulty = !class_exists(IdsContext::class) && !class_exists(OptionsStatusSelectBuilder::class)
            && $this->shop->objects->get(Modules::class)->isEnabled('Magento_InventoryBundleProductIndexer');
        return $isFaulty ? (new Salability($this->shop))->ownStocks() : [];
    }
}
