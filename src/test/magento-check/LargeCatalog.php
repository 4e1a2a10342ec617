<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

use RuntimeException;

/** Generates products by SQL. One in 25 is configurable, and has three children. */
final class LargeCatalog
{
    private const PRODUCTS = "{catalog_product_entity} e WHERE e.sku LIKE 'cost-%'";

    /** The simple products without a parent have consecutive ids from this one. */
    public readonly int $firstId;
    /** A rule for a few products. */
    public readonly int $smallRule;

    /** Keeps the products of an earlier check, if there are that many. */
    public function __construct(private TestShop $shop, public readonly int $size)
    {
        if ($this->value('SELECT COUNT(*) FROM ' . self::PRODUCTS) !== $size) {
            // Without the triggers, which would write millions of rows.
            $shop->magento('indexer:set-mode', 'realtime');
            $shop->sql('DELETE e FROM ' . self::PRODUCTS);
            $shop->sql("DELETE FROM {inventory_source_item} WHERE sku LIKE 'cost-%'");
            $this->generate();
            $shop->magento('indexer:set-mode', 'schedule');
        }
        $this->firstId = $this->value('SELECT MIN(entity_id) FROM ' . self::PRODUCTS);
        $this->addRule('Cost most', '>=', 38);
        $this->smallRule = $this->addRule('Cost few', '==', 190);
        // Magento 2.4.8 has this index. Without it, a partial price update manages about 30 products a second.
        if (!$shop->sql("SHOW INDEX FROM {catalog_product_index_price_tmp} WHERE Column_name = 'website_id'")) {
            $shop->sql('ALTER TABLE {catalog_product_index_price_tmp}
                ADD INDEX (entity_id, customer_group_id, website_id)');
        }
    }

    /** @return list<array{sku: string, price: string, qty: string, is_in_stock: int}> the current values */
    public function rows(int $offset, int $count): array
    {
        return $this->shop->sql("SELECT sku, value AS price, qty, is_in_stock FROM {catalog_product_entity}
            JOIN {catalog_product_entity_decimal} USING (entity_id)
            JOIN {cataloginventory_stock_item} ON product_id = entity_id
            WHERE attribute_id = {$this->attribute('price')} AND entity_id >= $this->firstId + $offset
            ORDER BY entity_id LIMIT $count");
    }

    public function raisePrices(int $offset, int $count): void
    {
        $this->setPrices($offset, $count, 'value + 1');
    }

    /** @param int|string $price a number or an SQL expression */
    public function setPrices(int $offset, int $count, int|string $price): void
    {
        $this->shop->sql("UPDATE {catalog_product_entity_decimal} SET value = $price
            WHERE attribute_id = {$this->attribute('price')}
            AND entity_id BETWEEN $this->firstId + $offset AND $this->firstId + $offset + $count - 1");
    }

    private function generate(): void
    {
        $sql = $this->shop->sql(...);
        $family = $sql('SELECT attribute_id, attribute_set_id FROM {catalog_product_super_attribute}
            JOIN {catalog_product_entity} ON entity_id = product_id ORDER BY product_id LIMIT 1')[0]
            ?? throw new RuntimeException('The shop needs a configurable product.');
        $this->numberProducts($family['attribute_id']);
        $sql("INSERT INTO {catalog_product_entity}
            (entity_id, attribute_set_id, type_id, sku, has_options, required_options, created_at, updated_at)
            SELECT id, {$family['attribute_set_id']}, IF(is_parent, 'configurable', 'simple'), CONCAT('cost-', id),
            is_parent, is_parent, '2020-01-01', '2020-01-01' FROM generated_product");
        foreach (
            [
                ['varchar', $this->attribute('name'), "CONCAT('Product ', id)", 'TRUE'],
                ['varchar', $this->attribute('url_key'), "CONCAT('cost-', id)", 'TRUE'],
                ['text', $this->attribute('description'), "CONCAT('A fine product ', MD5(id))", 'TRUE'],
                ['decimal', $this->attribute('price'), '20 + id % 180', 'NOT is_parent'],
                ['int', $this->attribute('status'), '1', 'TRUE'],
                ['int', $this->attribute('visibility'), 'IF(parent, 1, 4)', 'TRUE'],
                ['int', $this->attribute('tax_class_id'), '2', 'TRUE'],
                ['int', $family['attribute_id'], 'option_id', 'parent'],
            ] as [$type, $attribute, $value, $condition]
        ) {
            $sql("INSERT INTO {catalog_product_entity_{$type}} (attribute_id, store_id, entity_id, value)
                SELECT $attribute, 0, id, $value FROM generated_product WHERE $condition");
        }
        $sql('INSERT INTO {catalog_product_website}
            SELECT id, website_id FROM generated_product, {store_website} WHERE website_id');
        $sql('INSERT INTO {catalog_category_product} (category_id, product_id)
            SELECT category, id FROM generated_product WHERE NOT parent');
        $sql('INSERT INTO {cataloginventory_stock_item} (product_id, stock_id, qty, is_in_stock)
            SELECT id, 1, IF(is_parent, 0, 50), 1 FROM generated_product');
        $sql("INSERT INTO {inventory_source_item} (source_code, sku, quantity, status)
            SELECT source_code, CONCAT('cost-', id), 50, 1 FROM generated_product, {inventory_source}
            WHERE NOT is_parent");
        $sql("INSERT INTO {catalog_product_super_attribute} (product_id, attribute_id)
            SELECT id, {$family['attribute_id']} FROM generated_product WHERE is_parent");
        $children = 'SELECT id, parent FROM generated_product WHERE parent';
        $sql("INSERT INTO {catalog_product_super_link} (product_id, parent_id) $children");
        $sql("INSERT INTO {catalog_product_relation} (child_id, parent_id) $children");
    }

    /** Fills a temporary table with the single products, then the children, and then the parents. */
    private function numberProducts(int $attribute): void
    {
        $ids = fn (string $sql): array => array_map('current', $this->shop->sql($sql));
        $categories = $ids('SELECT entity_id FROM {catalog_category_entity} WHERE level > 1 LIMIT 100');
        $options = $ids("SELECT option_id FROM {eav_attribute_option} WHERE attribute_id = $attribute LIMIT 3");
        $first = $this->value('SELECT MAX(entity_id) + 1 FROM {catalog_product_entity}');
        $firstParent = $first + $this->size - intdiv($this->size, 25);
        $firstChild = $firstParent - 3 * intdiv($this->size, 25);
        $row = fn (int $id): string => vsprintf('(%d, %d, %d, %d, %d)', [
            $id,
            $id >= $firstParent,
            $id >= $firstChild && $id < $firstParent ? $firstParent + intdiv($id - $firstChild, 3) : 0,
            $options[$id % 3],
            $categories[$id % count($categories)],
        ]);
        $this->shop->sql('CREATE TEMPORARY TABLE generated_product
            (id INT PRIMARY KEY, is_parent BOOL, parent INT, option_id INT, category INT)');
        foreach (array_chunk(range($first, $first + $this->size - 1), 10000) as $batch) {
            $this->shop->sql('INSERT INTO generated_product VALUES ' . implode(', ', array_map($row, $batch)));
        }
    }

    /** Replaces the rule of this name with one for a range of prices, and returns its id. */
    private function addRule(string $name, string $operator, int $price): int
    {
        return $this->shop->replaceRule($name, ['attribute' => 'price', 'operator' => $operator, 'value' => "$price"]);
    }

    private function attribute(string $code): int
    {
        return $this->value("SELECT attribute_id FROM {eav_attribute} JOIN {eav_entity_type} USING (entity_type_id)
            WHERE entity_type_code = 'catalog_product' AND attribute_code = '$code'");
    }

    private function value(string $sql): int
    {
        return (int) current($this->shop->sql($sql)[0]);
    }
}
