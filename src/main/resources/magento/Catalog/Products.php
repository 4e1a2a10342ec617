<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Catalog;

use IndexerCoordinator\Cron\Shop\Database;

/** Finds the products that a view's changes concern. */
final class Products
{
    /** The view of multi-source inventory. Its changelog has the ids of source items. */
    public const INVENTORY = 'inventory';
    /** The view whose changelog has the ids of categories. */
    public const CATEGORY_TREE = 'catalog_category_product';
    /** The view whose changelog has the ids of catalog rules. */
    public const RULE_DEFINITIONS = 'catalogrule_rule';
    /** An SQL condition for the product table. */
    public const IS_COMPOSITE = "type_id IN ('configurable', 'bundle', 'grouped')";

    private const WHERE = 'SELECT entity_id FROM {catalog_product_entity} WHERE';
    private const BATCH = 10000;
    /** Seconds by which the clock of the server that saves a product may be behind. */
    private const CLOCK_MARGIN = 10;

    public function __construct(private Database $database)
    {
    }

    /**
     * @param list<int> $entities ids from the view's changelog
     * @return list<int>
     */
    public function of(string $view, array $entities): array
    {
        return match ($view) {
            self::INVENTORY => $this->select('SELECT DISTINCT entity_id FROM {catalog_product_entity}'
                . ' JOIN {inventory_source_item} USING (sku) WHERE source_item_id IN (?)', $entities),
            self::CATEGORY_TREE => $this->below($entities),
            // RulePrices finds these products, and queues them as a trigger would.
            self::RULE_DEFINITIONS => [],
            default => $entities,
        };
    }

    /**
     * @param list<int> $products
     * @return list<int> the ids that stand for them in the view's changelog
     */
    public function entitiesIn(string $view, array $products): array
    {
        $sql = 'SELECT source_item_id FROM {catalog_product_entity} JOIN {inventory_source_item} USING (sku)'
            . ' WHERE entity_id IN (?)';
        return $view === self::INVENTORY ? $this->select($sql, $products) : $products;
    }

    /**
     * @param list<int> $products
     * @return list<int>
     */
    public function withParents(array $products): array
    {
        $parents = $this->select("SELECT DISTINCT entity_id FROM {$this->links()} WHERE child_id IN (?)", $products);
        return [...$products, ...$parents];
    }

    /**
     * @param list<int> $products
     * @return list<int>
     */
    public function children(array $products): array
    {
        return $this->select("SELECT child_id FROM {$this->links()} WHERE entity_id IN (?)", $products);
    }

    /**
     * @param list<int> $products
     * @return list<int> those whose type can have children
     */
    public function composite(array $products): array
    {
        return $this->select(self::WHERE . ' entity_id IN (?) AND ' . self::IS_COMPOSITE, $products);
    }

    /** @return list<int> all bundles that have an option */
    public function bundles(): array
    {
        if (!$this->database->hasTable('catalog_product_bundle_option')) {
            return [];
        }
        $parents = 'SELECT parent_id FROM {catalog_product_bundle_option}';
        return $this->database->ids(self::WHERE . " {$this->linkColumn()} IN ($parents)");
    }

    /**
     * @param list<int> $products
     * @return list<int> those that have a parent
     */
    public function linked(array $products): array
    {
        return $this->select('SELECT child_id FROM {catalog_product_relation} WHERE child_id IN (?)', $products);
    }

    /**
     * @param list<int> $products
     * @return list<int>
     */
    public function createdSince(array $products, int $time): array
    {
        $earliest = $time - self::CLOCK_MARGIN;
        return $this->select(self::WHERE . " entity_id IN (?) AND UNIX_TIMESTAMP(created_at) >= $earliest", $products);
    }

    /**
     * @param list<int> $products
     * @return list<int> those that no longer exist
     */
    public function deleted(array $products): array
    {
        return Ids::without($products, $this->select(self::WHERE . ' entity_id IN (?)', $products));
    }

    /**
     * @param list<string> $skus
     * @return list<int>
     */
    public function withSkus(array $skus, ?int $savedSince = null): array
    {
        $sql = self::WHERE . ' sku IN (NULL' . str_repeat(', ?', count($skus)) . ')'
            . ($savedSince === null ? '' : ' AND ' . self::isSaved($savedSince));
        return array_map('intval', $this->database->column($sql, $skus));
    }

    /** @return list<int> found by a table scan */
    public function savedSince(int $time): array
    {
        return $this->database->ids(self::WHERE . ' ' . self::isSaved($time));
    }

    /** An SQL condition for the product table. */
    public static function isSaved(int $since): string
    {
        return 'UNIX_TIMESTAMP(updated_at) >= ' . ($since - self::CLOCK_MARGIN);
    }

    /** An SQL join with a row for each parent (entity_id) and child (child_id). */
    public function links(): string
    {
        return "{catalog_product_entity} JOIN {catalog_product_relation} ON parent_id = {$this->linkColumn()}";
    }

    /** Adobe Commerce, which has the sequence table, links products by row_id. */
    public function linkColumn(): string
    {
        return $this->database->hasTable('sequence_product') ? 'row_id' : 'entity_id';
    }

    /**
     * @param list<int> $products
     * @return list<int> their values in the link column
     */
    public function linkIds(array $products): array
    {
        $sql = "SELECT {$this->linkColumn()} FROM {catalog_product_entity} WHERE entity_id IN (?)";
        return $this->select($sql, $products);
    }

    /**
     * @param list<int> $categories
     * @return list<int> the products of these categories and of their descendants
     */
    private function below(array $categories): array
    {
        $changed = array_flip($categories);
        $branches = [];
        $sql = 'SELECT entity_id, path FROM {catalog_category_entity}';
        foreach ($changed ? $this->database->rows($sql, []) : [] as ['entity_id' => $id, 'path' => $path]) {
            // The two roots are left out, because every move changes their number of children.
            if (array_intersect_key(array_flip(array_slice(explode('/', $path), 2)), $changed)) {
                $branches[] = (int) $id;
            }
        }
        $sql = 'SELECT DISTINCT product_id FROM {catalog_category_product} WHERE category_id IN (?)';
        return $this->select($sql, $branches);
    }

    /**
     * Runs a query for any number of ids.
     *
     * @param list<int> $ids
     * @return list<int> without duplicates
     */
    public function select(string $sql, array $ids): array
    {
        $found = [];
        for ($start = 0; $start < count($ids); $start += self::BATCH) {
            $found += array_flip($this->database->ids($sql, array_slice($ids, $start, self::BATCH)));
        }
        return array_keys($found);
    }
}
