<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Orders;

use IndexerCoordinator\Check\SearchEngine;
use IndexerCoordinator\Check\TestShop;
use RuntimeException;

/** What the stores can list: products with a search document and a price, and with stock if the shop requires it. */
final class Listings
{
    public function __construct(private TestShop $shop, private SearchEngine $search)
    {
    }

    /** @return array<string, Listing> by product and store */
    public function read(bool $showsSoldOut): array
    {
        $listings = [];
        $stores = $this->shop->sql("SELECT store_id, website_id, stock_id FROM {store} JOIN {store_website} w
            USING (website_id) JOIN {inventory_stock_sales_channel} c ON c.code = w.code WHERE store_id");
        foreach ($stores as ['store_id' => $store, 'website_id' => $website, 'stock_id' => $stock]) {
            $documents = array_flip($this->search->products($store));
            foreach ($this->products($website, $stock) as $row) {
                $listings["{$row['sku']} in store $store"] = new Listing(
                    isHiddenByStock: !$showsSoldOut && !$row['is_salable'],
                    hasDocument: isset($documents[$row['entity_id']]),
                    price: $row['min_price'],
                    // As the manual says, a reservation of the last units changes no rule price, nor a parent's price.
                    isPriceCurrent: $row['is_salable'] && !$row['has_reserved_child']
                );
            }
        }
        return $listings;
    }

    /**
     * @param array<string, Listing> $actual
     * @param array<string, Listing> $expected
     * @return list<string>
     */
    public function faults(array $actual, array $expected): array
    {
        $faults = [];
        foreach ($expected as $product => $listing) {
            $fault = $actual[$product]->fault($listing);
            if ($fault !== null) {
                $faults[] = "$product $fault";
            }
        }
        return $faults;
    }

    /**
     * @param array<string, Listing> $listings
     * @param list<string> $skus
     * @return array<string, Listing> those of these products in the stores of a website
     */
    public function only(array $listings, array $skus, int $website): array
    {
        $selected = [];
        foreach ($this->shop->sql("SELECT store_id FROM {store} WHERE website_id = $website") as $store) {
            foreach ($skus as $sku) {
                $key = "$sku in store {$store['store_id']}";
                $selected[$key] = $listings[$key] ?? throw new RuntimeException("$key does not exist.");
            }
        }
        return $selected;
    }

    /** @return list<array<string, mixed>> */
    private function products(int $website, int $stock): array
    {
        // For the default stock, this is a view.
        $index = "{inventory_stock_$stock}";
        return $this->shop->sql("SELECT e.entity_id, e.sku, min_price, s.is_salable, EXISTS (
                SELECT 1 FROM {catalog_product_relation} JOIN {catalog_product_entity} c ON c.entity_id = child_id
                JOIN $index cs ON cs.sku = c.sku WHERE parent_id = e.entity_id AND NOT cs.is_salable AND cs.quantity > 0
            ) AS has_reserved_child
            FROM {catalog_product_entity} e LEFT JOIN {catalog_product_index_price} p
                ON p.entity_id = e.entity_id AND customer_group_id = 0 AND p.website_id = $website
            LEFT JOIN $index s ON s.sku = e.sku
            WHERE e.sku LIKE '" . OrderMix::SKUS . "'");
    }
}
