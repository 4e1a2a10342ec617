<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Storefront;

use IndexerCoordinator\Check\TestShop;

/**
 * Page requests that depend only on the state of mt_rand(). Half are for listings, and half for products. The
 * popularity of categories, of their listings and of products follows Zipf's law.
 */
final class Visitors
{
    private const PAGE_SIZE = 12;
    private const MAX_PAGES = 3;
    private const ORDERS = ['', '&product_list_order=price', '&product_list_order=name'];

    /** @var list<Page> in the order of the requests */
    public readonly array $visits;
    /** @var array<int, list<int>> the categories of each listed product, with their anchors */
    private array $categories = [];

    public function __construct(TestShop $shop, int $count)
    {
        $store = $shop->sql('SELECT default_store_id AS id FROM {store_website}
            JOIN {store_group} ON group_id = default_group_id WHERE is_default')[0]['id'];
        // The other parts of the check change the products of the "Probe" categories.
        $rows = $shop->sql("SELECT category_id, product_id FROM {catalog_category_product_index_store$store}
            JOIN {catalog_category_entity} ON entity_id = category_id WHERE level > 1 AND visibility = 4
            AND entity_id NOT IN (SELECT entity_id FROM {catalog_category_entity_varchar} WHERE value LIKE 'Probe %')
            ORDER BY 1, 2");
        foreach ($rows as ['category_id' => $category, 'product_id' => $product]) {
            $this->categories[$product][] = $category;
        }
        $sizes = array_count_values(array_column($rows, 'category_id'));
        $listings = array_map(self::listingsOf(...), array_keys($sizes), $sizes);
        $products = $this->products();
        shuffle($listings);
        shuffle($products);
        $visits = [];
        while (count($visits) < $count) {
            $visits[] = self::popular(self::popular($listings));
            $visits[] = Page::ofProduct(self::popular($products));
        }
        $this->visits = $visits;
    }

    /** @return list<int> */
    public function products(): array
    {
        return array_keys($this->categories);
    }

    /** @return array<string, Page> by path */
    public function pages(): array
    {
        return array_column($this->visits, null, 'path');
    }

    /**
     * @param list<int> $products
     * @return array<string, Page> the requested pages that can show one of these products
     */
    public function pagesOf(array $products): array
    {
        $paths = [];
        foreach ($products as $product) {
            $paths[Page::ofProduct($product)->path] = true;
            foreach ($this->categories[$product] as $category) {
                $paths += array_column(self::listingsOf($category, self::MAX_PAGES * self::PAGE_SIZE), null, 'path');
            }
        }
        return array_intersect_key($this->pages(), $paths);
    }

    /** @return list<Page> the most popular first */
    private static function listingsOf(int $category, int $size): array
    {
        $listings = [];
        foreach (self::ORDERS as $order) {
            foreach (range(1, min(self::MAX_PAGES, (int) ceil($size / self::PAGE_SIZE))) as $page) {
                $listings[] = Page::ofCategory($category, "p=$page$order");
            }
        }
        return $listings;
    }

    /**
     * @template T
     * @param non-empty-list<T> $ranked
     * @return T the item of rank N with a probability that is about proportional to 1/N
     */
    private static function popular(array $ranked): mixed
    {
        $fraction = mt_rand() / (mt_getrandmax() + 1);
        return $ranked[(int) ((count($ranked) + 1) ** $fraction) - 1];
    }
}
