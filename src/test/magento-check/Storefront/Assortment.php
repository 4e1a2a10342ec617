<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Storefront;

use IndexerCoordinator\Check\TestShop;

/**
 * The check's own products, their changes and their pages. Each change affects the first product of a category of its
 * own, so that the purge for one change does not hide a missing purge for another.
 */
final class Assortment
{
    public const REPRICED = 'maple';
    public const UNCHANGED = 'cedar';
    private const SOLD_OUT = 'walnut';
    private const RENAMED = 'birch';
    private const COLD = 'poplar';
    private const CATEGORIES = [self::SOLD_OUT, self::REPRICED, self::RENAMED, self::UNCHANGED, self::COLD];

    /** A listing shows 12 products on a page. */
    private const PRODUCTS_PER_CATEGORY = 14;
    /** The number of products that a search for their category's word finds. */
    private const MATCHES = 3;
    private const HIGHEST_PRICE = 90;

    public function __construct(private TestShop $shop)
    {
    }

    public function import(): void
    {
        $site = $this->shop->sql("SELECT w.code, value AS root FROM {store_website} w
            JOIN {store_group} ON group_id = default_group_id
            JOIN {catalog_category_entity_varchar} ON entity_id = root_category_id AND store_id = 0
            JOIN {eav_attribute} USING (attribute_id) WHERE is_default AND attribute_code = 'name'")[0];
        $rows = [];
        foreach (self::CATEGORIES as $category) {
            foreach (range(0, self::PRODUCTS_PER_CATEGORY - 1) as $position) {
                $rows[] = [
                    'sku' => self::sku($category, $position),
                    'url_key' => self::sku($category, $position),
                    'name' => self::name($category, $position),
                    'price' => self::HIGHEST_PRICE - $position,
                    'categories' => "{$site['root']}/Probe $category",
                    'product_websites' => $site['code'],
                    'product_type' => 'simple',
                    'attribute_set_code' => 'Default',
                    'product_online' => 1,
                    'visibility' => 'Catalog, Search',
                    'qty' => 100,
                    'is_in_stock' => 1,
                ];
            }
        }
        $this->shop->importUnnoticed($rows, 'storefront-%');
    }

    /** @return array<string, Page> by name */
    public function pages(): array
    {
        $search = 'catalogsearch/result/?q=';
        return [
            'category with the sell-out' => new Page($this->listing(self::SOLD_OUT)),
            'category with the sell-out, page 2' => new Page($this->listing(self::SOLD_OUT) . '?p=2'),
            'category with the new price' => new Page($this->listing(self::REPRICED)),
            'category sorted by price' => new Page($this->listing(self::REPRICED) . '?product_list_order=price'),
            'unchanged category' => $this->unchangedListing(),
            'cold category' => new Page($this->listing(self::COLD), changes: false, isCold: true),
            'search with the sell-out' => new Page($search . self::SOLD_OUT),
            'search with the new price' => new Page($search . self::REPRICED),
            'search with a new match' => new Page($search . self::UNCHANGED, isNeverPurged: true),
            'cold search' => new Page($search . self::COLD, changes: false, isCold: true),
            'sold-out product' => Page::ofProduct($this->firstId(self::SOLD_OUT)),
            'repriced product' => Page::ofProduct($this->firstId(self::REPRICED)),
        ];
    }

    public function unchangedListing(): Page
    {
        return new Page($this->listing(self::UNCHANGED), changes: false);
    }

    /** One product sells out, the most expensive one becomes the cheapest, and one starts to match a search. */
    public function change(): void
    {
        $this->write(quantity: 0, price: 10, name: self::UNCHANGED . ' 99');
    }

    public function restore(): void
    {
        $this->write(quantity: 100, price: self::HIGHEST_PRICE, name: self::name(self::RENAMED, 0));
        // Magento caches only the results of popular terms, and a search during an outage resets their count.
        foreach (self::CATEGORIES as $term) {
            $this->shop->sql("REPLACE INTO {search_query} (query_text, num_results, popularity, store_id)
                SELECT '$term', 1, 1000000, store_id FROM {store} WHERE store_id");
        }
    }

    /** Uses SQL, as a feed does, so that every purge is the result of indexing. */
    private function write(int $quantity, int $price, string $name): void
    {
        $position = fn (string $category): int => array_search($this->firstId($category), $this->shop->products, true);
        $sku = self::sku(self::SOLD_OUT, 0);
        $this->shop->sql('START TRANSACTION');
        $this->shop->sql("UPDATE {inventory_source_item} SET quantity = $quantity, status = $quantity > 0
            WHERE sku = '$sku'");
        $this->shop->setStock($position(self::SOLD_OUT), $quantity);
        // Magento's services pass a sell-out on to these views. No trigger does, so cron would miss it.
        $id = $this->firstId(self::SOLD_OUT);
        $this->shop->sql("INSERT INTO {catalog_product_price_cl} (entity_id) VALUES ($id)");
        $this->shop->sql("INSERT INTO {catalogsearch_fulltext_cl} (entity_id) VALUES ($id)");
        $this->shop->setPrice($position(self::REPRICED), $price);
        $this->shop->setName($position(self::RENAMED), $name);
        $this->shop->sql('COMMIT');
    }

    public function categoryId(string $category): int
    {
        $rows = $this->shop->sql("SELECT * FROM {catalog_category_entity_varchar} WHERE value = 'Probe $category'");
        return $rows[0]['entity_id'];
    }

    private function listing(string $category): string
    {
        return "catalog/category/view/id/{$this->categoryId($category)}";
    }

    private function firstId(string $category): int
    {
        $sku = self::sku($category, 0);
        return $this->shop->sql("SELECT entity_id FROM {catalog_product_entity} WHERE sku = '$sku'")[0]['entity_id'];
    }

    /** Without the category's word, because Magento searches SKUs too. */
    private static function sku(string $category, int $position): string
    {
        return sprintf('storefront-%d-%02d', array_search($category, self::CATEGORIES, true), $position);
    }

    private static function name(string $category, int $position): string
    {
        if ($position < self::MATCHES) {
            return "$category $position";
        }
        return "item $position";
    }
}
