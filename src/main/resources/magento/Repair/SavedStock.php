<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Catalog\RuleMatches;
use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Shop\Database;
use IndexerCoordinator\Cron\Shop\Shop;

/**
 * Repairs the damage that saving the stock of a configurable product's child does to the indexes. The saving process
 * writes to them itself, after the trigger has fired.
 */
final class SavedStock
{
    private Database $database;
    private RepeatedRepair $repairs;

    public function __construct(private Shop $shop, private Views $views)
    {
        $this->database = $shop->database;
        $this->repairs = new RepeatedRepair($shop, 'restocked', $this->repair(...), [
            Views::STOCK, Products::RULE_DEFINITIONS, Views::PRICE, Views::SEARCH,
        ]);
    }

    /** @param list<int> $products whose stock was saved */
    public function check(array $products): void
    {
        if ($this->database->hasTable('catalog_product_super_link')) {
            $sql = 'SELECT DISTINCT product_id FROM {catalog_product_super_link} WHERE product_id IN (?)';
            $this->repairs->start($this->database->ids($sql, $products));
        }
    }

    public function checkAgain(): void
    {
        $this->repairs->repeat();
    }

    /** @param list<int> $children */
    private function repair(array $children): void
    {
        // Only the Admin and cron have the plugins that pass a parent's catalog rules on to its children.
        $this->views->changed((new RuleMatches($this->shop))->lacking($children), [Views::RULES]);
        $this->markParentsAsSoldOut($children);
    }

    /**
     * Magento marks a parent as in stock in the default stock whenever a child is restocked, even in another stock.
     *
     * The stock view cannot be used to undo that. If it ran while a child is being restocked, it would mark the parent
     * as sold out, which neither a later update nor a rebuild reverses. So one statement checks and writes.
     *
     * @param list<int> $children
     */
    private function markParentsAsSoldOut(array $children): void
    {
        $parents = $this->selectSoldOutParents('l.product_id', $children);
        if ($this->database->hasTable('inventory_source_item') && $wrong = $this->database->ids($parents)) {
            // Queued first, in case the run is killed. The price view also purges them, and queues them for search.
            $this->views->changed($wrong, [Views::PRICE]);
            // The statement locks the rows that it reads, so it leaves out the other families.
            $parents = $this->selectSoldOutParents('p.entity_id', $wrong);
            $this->database->execute("UPDATE {cataloginventory_stock_status} marked
                JOIN ($parents) parent ON parent.entity_id = marked.product_id SET marked.stock_status = 0");
        }
    }

    /**
     * A child's default source item counts as stock too, because Magento saves it first, then marks the parent, and
     * only then the child. An enabled child without a status counts until the stock view has indexed it.
     *
     * @param list<int> $ids the values of the column to select by
     * @return string a query for the parents that are marked as in stock, although no child is available
     */
    private function selectSoldOutParents(string $column, array $ids): string
    {
        $link = (new Products($this->database))->linkColumn();
        $enabled = "SELECT 1 FROM {catalog_product_entity_int} v JOIN {eav_attribute} USING (attribute_id)
            WHERE v.$link = c.$link AND attribute_code = 'status' AND v.value = 1";
        $option = $this->shop->stockOption(...);
        $hasStock = "cs.stock_status OR NOT {$option('manage_stock')}
            OR si.status AND (si.quantity > {$option('min_qty')} OR {$option('backorders')})";
        // In Adobe Commerce, each scheduled version of a parent has its own children.
        $availableChild = "SELECT 1 FROM {catalog_product_entity} version
            JOIN {catalog_product_super_link} sibling ON sibling.parent_id = version.$link
            JOIN {catalog_product_entity} c ON c.entity_id = sibling.product_id AND NOT c.required_options
            LEFT JOIN {cataloginventory_stock_status} cs ON cs.product_id = c.entity_id
            LEFT JOIN {cataloginventory_stock_item} item ON item.product_id = c.entity_id
            LEFT JOIN {inventory_source_item} si ON si.sku = c.sku AND si.source_code = 'default'
            WHERE version.entity_id = p.entity_id AND IF(cs.product_id IS NULL, EXISTS ($enabled), $hasStock)";
        return "SELECT DISTINCT p.entity_id FROM {catalog_product_super_link} l
            JOIN {catalog_product_entity} p ON p.$link = l.parent_id
            JOIN {cataloginventory_stock_status} s ON s.product_id = p.entity_id AND s.stock_status
            WHERE $column IN (" . implode(',', $ids) . ") AND NOT EXISTS ($availableChild)";
    }
}
