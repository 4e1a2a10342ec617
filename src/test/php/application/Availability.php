<?php

declare(strict_types=1);

namespace IndexerCoordinator\Fake;

use Magento\Framework\Exception\LocalizedException;

/**
 * Indexes that follow the stock, active with the setting "availability". As in Magento, an update includes the parents,
 * and leaves out what is not salable. Website 1 sells from the default stock, and website 2 from stock 2.
 */
final class Availability
{
    private const STOCKS = [
        1 => ['m2_cataloginventory_stock_status s ON s.product_id = e.entity_id', 'stock_status'],
        2 => ['m2_inventory_stock_2 s ON s.sku = e.sku', 'is_salable'],
    ];

    public function __construct(private Storage $storage)
    {
    }

    public static function isActive(): bool
    {
        return Storage::setting('availability') !== '';
    }

    public function index(string $view, int $entity): void
    {
        match ($view) {
            'cataloginventory_stock' => $this->indexParents(1, $entity),
            'inventory' => $this->indexParents(2, $entity - 500),
            'catalogrule_product' => $this->indexDiscount($entity),
            'catalog_product_price' => $this->replace('m2_price_ws1', $entity),
            'catalogsearch_fulltext' => $this->replace('m2_document', $entity),
            default => null,
        };
    }

    /**
     * Magento does not wait for the stock index. The table m2_unavailable has what that index does not show yet.
     *
     * @param list<string> $skus
     * @return list<Stub>
     */
    public function areSalable(array $skus, int $stock): array
    {
        [$index, $column] = self::STOCKS[$stock];
        $results = [];
        foreach ($skus as $sku) {
            Storage::trace("salability of $sku in $stock");
            if ($sku === Storage::setting('faulty-sku')) {
                throw new LocalizedException('injected');
            }
            $rows = $this->storage->query("SELECT 1 FROM m2_catalog_product_entity e JOIN $index WHERE e.sku = '$sku'
                AND $column AND entity_id NOT IN (SELECT product_id FROM m2_unavailable WHERE stock_id = $stock)");
            $results[] = new Stub(isSalable: $rows !== []);
        }
        return $results;
    }

    /** Each salable product has a discount. Its parents are left alone. */
    private function indexDiscount(int $product): void
    {
        $this->write('m2_discount', [$product]);
        $this->storage->query("DELETE d FROM m2_discount d
            JOIN m2_unavailable ON product_id = entity_id AND stock_id = website_id WHERE entity_id = $product");
    }

    /** A parent is salable if any of its children is. */
    private function indexParents(int $stock, int $child): void
    {
        [$index, $column] = self::STOCKS[$stock];
        foreach ($this->parents($child) as $parent) {
            $isSalable = (int) $this->storage->query("SELECT MAX($column) FROM m2_catalog_product_relation
                JOIN m2_catalog_product_entity e ON entity_id = child_id JOIN $index WHERE parent_id = $parent")[0];
            $this->storage->query("UPDATE m2_catalog_product_entity e JOIN $index
                SET $column = $isSalable WHERE entity_id = $parent");
        }
    }

    private function replace(string $table, int $product): void
    {
        $this->write($table, [$product, ...$this->parents($product)]);
    }

    /** @param list<int> $products */
    private function write(string $table, array $products): void
    {
        $ids = implode(',', $products);
        $this->storage->query("DELETE FROM $table WHERE entity_id IN ($ids)");
        foreach (self::STOCKS as $website => [$index, $column]) {
            $this->storage->query("INSERT INTO $table SELECT entity_id, $website FROM m2_catalog_product_entity e
                JOIN $index WHERE entity_id IN ($ids) AND $column AND is_enabled");
        }
    }

    /** @return list<int> */
    private function parents(int $child): array
    {
        return $this->storage->query("SELECT parent_id FROM m2_catalog_product_relation WHERE child_id = $child");
    }
}
