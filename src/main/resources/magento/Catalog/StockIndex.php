<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Catalog;

use IndexerCoordinator\Cron\Shop\Shop;

/**
 * Finds the products that one stock's index does not mark as salable. Some are *withheld*: they have units, which
 * orders may have reserved. The others are *sold out*, or have no row. No query locks a row.
 */
final class StockIndex
{
    public const DEFAULT_STOCK = 1;

    private const STOCK_ITEM = 'LEFT JOIN {cataloginventory_stock_item} item ON item.product_id = e.entity_id';

    private string $table;
    private string $match;
    private string $isSalable;
    private string $quantity;

    public function __construct(private Shop $shop, private int $stock)
    {
        if ($stock === self::DEFAULT_STOCK) {
            $this->table = 'cataloginventory_stock_status';
            $this->match = 's.product_id = e.entity_id';
            $this->isSalable = 's.stock_status';
            $this->quantity = 's.qty';
        } else {
            $this->table = "inventory_stock_$stock";
            $this->match = 's.sku = e.sku';
            $this->isSalable = 's.is_salable';
            $this->quantity = 's.quantity';
        }
    }

    /** Reads the whole catalog. */
    public function unsalable(): IdSet
    {
        return IdSet::of($this->shop->database->ids($this->selectUnsalable()));
    }

    /** @param list<int> $products */
    public function unsalableAmong(array $products): IdSet
    {
        return $this->among($this->selectUnsalable(), $products);
    }

    /** @param list<int> $products */
    public function soldOutAmong(array $products): IdSet
    {
        $isSoldOut = "($this->isSalable IS NULL OR {$this->hasUnits()} IS NOT TRUE)";
        return $this->among($this->selectUnsalable(self::STOCK_ITEM) . " AND $isSoldOut", $products);
    }

    /**
     * The reservations of an unsalable product count even if they have ended, because the queue consumer marks it as
     * salable only later. A salable one can still have too few free units for a bundle.
     *
     * @param list<int> $products
     * @return list<int> those that are in stock, and of which orders hold units
     */
    public function orderedAmong(array $products): array
    {
        $option = $this->shop->stockOption(...);
        $threshold = "IF({$option('backorders')}, {$option('min_qty')}, GREATEST({$option('min_qty')}, 0))";
        $isInStock = "$this->quantity > COALESCE($threshold, 0)";
        if ($this->stock === self::DEFAULT_STOCK) {
            // Only this index keeps the quantity of a product that is set to "Out of Stock".
            $isInStock .= ' AND item.is_in_stock IS NOT FALSE';
        }
        $sql = "SELECT e.entity_id FROM {catalog_product_entity} e JOIN {{$this->table}} s ON $this->match "
            . self::STOCK_ITEM . " JOIN {inventory_reservation} r ON r.stock_id = $this->stock AND r.sku = e.sku"
            . " WHERE e.entity_id IN (?) AND $isInStock"
            . " GROUP BY e.entity_id HAVING SUM(r.quantity) < 0 OR NOT MAX($this->isSalable)";
        return (new Products($this->shop->database))->select($sql, $products);
    }

    /**
     * Scans the index, and looks up only the rows that match.
     *
     * @param list<int>|null $negative the products with a negative threshold; null if there are too many to list
     */
    public function withheld(?array $negative): IdSet
    {
        $sql = "SELECT e.entity_id FROM {{$this->table}} s STRAIGHT_JOIN {catalog_product_entity} e ON $this->match";
        if ($negative === null) {
            $sql .= ' ' . self::STOCK_ITEM . " WHERE {$this->hasUnits()}";
        } else {
            $sql .= " WHERE $this->quantity > 0";
        }
        $withheld = IdSet::of($this->shop->database->ids("$sql AND $this->isSalable = 0"));
        return $withheld->with($this->unsalableAmong($negative ?? []));
    }

    /**
     * @param list<int> $parents
     * @return list<int>
     */
    public function oneSalableChildOfEach(array $parents): array
    {
        $products = new Products($this->shop->database);
        $sql = 'SELECT MIN(e.entity_id) FROM {catalog_product_relation} r'
            . " JOIN {catalog_product_entity} e ON e.entity_id = r.child_id JOIN {{$this->table}} s ON $this->match"
            . " WHERE $this->isSalable = 1 AND r.parent_id IN (?) GROUP BY r.parent_id";
        return $products->select($sql, $products->linkIds($parents));
    }

    /** Changes when a rebuild replaces the table, even if a queue consumer does that after the indexer has finished. */
    public function createdAt(): string
    {
        return $this->shop->database->value(
            'SELECT create_time FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name = ?',
            [$this->shop->database->tableName($this->table)]
        );
    }

    /** With a negative out-of-stock threshold, orders can also reserve units that do not exist yet. */
    private function hasUnits(): string
    {
        return "($this->quantity > 0 OR {$this->shop->stockOption('min_qty')} < 0)";
    }

    private function selectUnsalable(string $join = ''): string
    {
        return "SELECT e.entity_id FROM {catalog_product_entity} e LEFT JOIN {{$this->table}} s ON $this->match $join"
            . " WHERE $this->isSalable IS NOT TRUE";
    }

    /** @param list<int> $products */
    private function among(string $sql, array $products): IdSet
    {
        return IdSet::of((new Products($this->shop->database))->select("$sql AND e.entity_id IN (?)", $products));
    }
}
