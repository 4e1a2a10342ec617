<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Orders;

use IndexerCoordinator\Check\SearchEngine;
use IndexerCoordinator\Check\TestShop;

/** What the stores can list: products with a search document and a price, and with stock if the shop requires it. */
final class Listings
{
    public function __construct(private TestShop $shop, private SearchEngine $search)
    {
    }

    /** @return array<string, string|null> by product and store, its lowest price; null if that may be outdated */
    public function read(bool $showsSoldOut): array
    {
        $listed = [];
        $stores = $this->shop->sql("SELECT store_id, website_id, stock_id FROM {store} JOIN {store_website} w
            USING (website_id) JOIN {inventory_stock_sales_channel} c ON c.code = w.code WHERE store_id");
        foreach ($stores as ['store_id' => $store, 'website_id' => $website, 'stock_id' => $stock]) {
            $documents = array_flip($this->search->products($store));
            foreach ($this->priced($website, $stock) as $row) {
                if (isset($documents[$row['entity_id']]) && ($showsSoldOut || $row['is_salable'])) {
                    $listed["{$row['sku']} in store $store"] = $row['has_reserved_child'] ? null : $row['min_price'];
                }
            }
        }
        return $listed;
    }

    /**
     * @param array<string, string|null> $actual
     * @param array<string, string|null> $expected
     * @return list<string>
     */
    public function faults(array $actual, array $expected): array
    {
        $faults = [];
        foreach ($expected as $product => $price) {
            if (!array_key_exists($product, $actual)) {
                $faults[] = "$product is not listed";
            } elseif (isset($price, $actual[$product]) && $price !== $actual[$product]) {
                $faults[] = "$product costs $actual[$product] instead of $price";
            }
        }
        return $faults;
    }

    /**
     * As the manual says, a parent keeps its price when orders reserve the last units of a child.
     *
     * @return list<array<string, mixed>>
     */
    private function priced(int $website, int $stock): array
    {
        // For the default stock, this is a view.
        $index = "{inventory_stock_$stock}";
        return $this->shop->sql("SELECT e.entity_id, e.sku, min_price, s.is_salable, EXISTS (
                SELECT 1 FROM {catalog_product_relation} JOIN {catalog_product_entity} c ON c.entity_id = child_id
                JOIN $index cs ON cs.sku = c.sku WHERE parent_id = e.entity_id AND NOT cs.is_salable AND cs.quantity > 0
            ) AS has_reserved_child
            FROM {catalog_product_entity} e JOIN {catalog_product_index_price} USING (entity_id)
            LEFT JOIN $index s ON s.sku = e.sku
            WHERE e.sku LIKE '" . OrderMix::SKUS . "' AND customer_group_id = 0
                AND {catalog_product_index_price}.website_id = $website");
    }
}
