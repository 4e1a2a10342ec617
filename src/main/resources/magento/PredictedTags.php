<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

/**
 * Predicts the tags of the standard views that compare the index before and after an update. Repeating such an update
 * finds no difference and purges nothing, so its tags must be known in advance.
 */
final class PredictedTags
{
    private const VIEWS = ['cataloginventory_stock', 'inventory', 'catalog_product_category'];
    private const MAX_CHANGES = 20000;

    public function __construct(private Database $database)
    {
    }

    /**
     * @param list<int> $changed ids from the view's changelog
     * @return list<string> a superset of the tags that the update purges
     */
    public function of(string $view, array $changed): array
    {
        if (!in_array($view, self::VIEWS, true)) {
            return [];
        }
        if (count($changed) > self::MAX_CHANGES) {
            return ['cat_p', 'cat_c'];
        }
        $products = $this->withParents($view === 'inventory' ? $this->productsOfSourceItems($changed) : $changed);
        return [
            ...array_map(fn (int $id): string => "cat_p_$id", $products),
            ...array_map(fn (int $id): string => "cat_c_$id", $this->categories($products)),
        ];
    }

    /**
     * @param list<int> $items
     * @return list<int>
     */
    private function productsOfSourceItems(array $items): array
    {
        return $this->database->ids(
            'SELECT entity_id FROM {catalog_product_entity} JOIN {inventory_source_item} USING (sku)'
                . ' WHERE source_item_id IN (?)',
            $items
        );
    }

    /**
     * @param list<int> $products
     * @return list<int>
     */
    private function withParents(array $products): array
    {
        // Adobe Commerce, which has the sequence table, links products by row_id.
        $link = $this->database->hasTable('sequence_product') ? 'row_id' : 'entity_id';
        $parents = $this->database->ids(
            "SELECT entity_id FROM {catalog_product_entity} JOIN {catalog_product_relation} ON parent_id = $link"
                . ' WHERE child_id IN (?)',
            $products
        );
        return [...$products, ...$parents];
    }

    /**
     * @param list<int> $products
     * @return list<int> categories that the products are assigned to, or are still indexed in
     */
    private function categories(array $products): array
    {
        $tables = ['catalog_category_product'];
        foreach ($this->database->ids('SELECT store_id FROM {store} WHERE store_id > 0') as $store) {
            $tables[] = "catalog_category_product_index_store$store";
        }
        $categories = [];
        foreach (array_filter($tables, $this->database->hasTable(...)) as $table) {
            $sql = 'SELECT DISTINCT category_id FROM {' . $table . '} WHERE product_id IN (?)';
            $categories = [...$categories, ...$this->database->ids($sql, $products)];
        }
        return array_values(array_unique($categories));
    }
}
