<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Purge;

use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Changelog\ViewQueue;
use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Shop\Database;

/**
 * Predicts the tags of the standard views that compare the index before and after an update. Repeating such an update
 * finds no difference and purges nothing, so its tags must be known in advance.
 */
final class PredictedTags
{
    private const VIEWS = ['cataloginventory_stock', Products::INVENTORY, 'catalog_product_category'];
    private const MAX_CHANGES = 20000;

    /** @param bool $comparesSearch whether the search view is such a view too, because of keepUnchangedListings */
    public function __construct(private Database $database, private bool $comparesSearch)
    {
    }

    /**
     * @param list<int>|null $slice the entities of the update, unless it takes all pending ones
     * @return list<string> a superset of the tags that an update from this version purges
     */
    public function of(ViewQueue $queue, int $from, ?array $slice): array
    {
        $compares = in_array($queue->id, self::VIEWS, true) || ($queue->id === Views::SEARCH && $this->comparesSearch);
        if (!$compares) {
            return [];
        }
        return $this->ofEntities($queue->id, $slice ?? $queue->log->entities($from, limit: self::MAX_CHANGES + 1));
    }

    /**
     * @param list<int> $entities
     * @return list<string> the tags to purge when a view has indexed these entities after a failure
     */
    public function afterFailure(string $view, array $entities): array
    {
        if (!in_array($view, [...self::VIEWS, Views::SEARCH], true)) {
            return [];
        }
        return $this->ofEntities($view, $entities);
    }

    /**
     * @param list<int> $changed
     * @return list<string> the tags of their products, parents and categories
     */
    public function ofEntities(string $view, array $changed): array
    {
        if (!$changed) {
            return [];
        }
        if (count($changed) > self::MAX_CHANGES) {
            $categories = $this->database->ids('SELECT entity_id FROM {catalog_category_entity}');
            return [CachePurger::ALL_PRODUCTS, ...array_map(fn (int $id): string => "cat_c_$id", $categories)];
        }
        $finder = new Products($this->database);
        $products = $finder->withParents($finder->of($view, $changed));
        return [
            ...array_map(fn (int $id): string => "cat_p_$id", $products),
            ...array_map(fn (int $id): string => "cat_c_$id", $this->categories($products)),
        ];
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
