<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Storefront;

use IndexerCoordinator\Check\Families;
use IndexerCoordinator\Check\TestShop;

/** New products in four categories and their anchor, and changes that depend only on the state of mt_rand(). */
final class Shelves
{
    private const ANCHOR = 'Probe shelves';
    private const SHELVES = ['Probe shelf 0', 'Probe shelf 1', 'Probe shelf 2', 'Probe shelf 3'];
    /** A listing shows 12 products on a page. */
    private const PRODUCTS_PER_SHELF = 14;
    private const NOT_VISIBLE = 1;
    private const VISIBLE = 4;

    /** @var list<int> */
    private array $categories;
    /** @var array<string, int> by SKU, the category of each simple and configurable product */
    private array $listed = [];
    /** @var array<string, array<string, bool>> by configurable product and child, whether they are linked */
    private array $children = [];

    public function __construct(private TestShop $shop)
    {
        $families = new Families($shop);
        $families->makeAttributesOptional();
        $earlier = $shop->sql("SELECT sku FROM {catalog_product_entity} WHERE sku LIKE 'shelf-%'");
        $shop->call(['delete', array_column($earlier, 'sku')]);
        mt_srand(1);
        $rows = [];
        foreach (self::SHELVES as $shelf => $name) {
            [$first, $second, $third, $parent] = $families->products("shelf-$shelf", self::ANCHOR . "/$name");
            $hide = fn (array $child): array => ['visibility' => 'Not Visible Individually'] + $child;
            $rows = [...$rows, ...array_map($hide, [$first, $second, $third]), $parent];
            $this->children[$parent['sku']] = [$first['sku'] => false, $second['sku'] => true, $third['sku'] => true];
            $skus = [$parent['sku']];
            while (count($skus) < self::PRODUCTS_PER_SHELF) {
                $skus[] = $sku = "shelf-$shelf-item-" . count($skus);
                $own = ['sku' => $sku, 'name' => $sku, 'url_key' => $sku, 'price' => mt_rand(10, 99)];
                $rows[] = $own + ['categories' => $parent['categories']] + $first;
            }
            $this->listed += array_fill_keys($skus, $shelf);
        }
        $shop->importUnnoticed($rows, 'shelf-%');
        $this->categories = array_map($families->categoryId(...), [...self::SHELVES, self::ANCHOR]);
        $this->listed = array_map(fn (int $shelf): int => $this->categories[$shelf], $this->listed);
    }

    /** @return array<string, Page> by path */
    public function pages(): array
    {
        $pages = [];
        foreach ($this->categories as $category) {
            foreach (['p=1', 'p=2', 'product_list_order=price', 'product_list_order=name'] as $query) {
                $pages[] = Page::ofCategory($category, $query);
            }
        }
        $parents = "SELECT entity_id FROM {catalog_product_entity} WHERE sku LIKE 'shelf-%-configurable'";
        array_push($pages, ...array_map(Page::ofProduct(...), array_column($this->shop->sql($parents), 'entity_id')));
        return array_column($pages, null, 'path');
    }

    /** @return list<mixed> a call to CatalogCalls */
    public function nextChange(): array
    {
        $listed = self::pick(array_keys($this->listed));
        $parent = self::pick(array_keys($this->children));
        $child = self::pick(array_keys($this->children[$parent]));
        $simple = self::pick(preg_grep('/-item-/', array_keys($this->listed)));
        $priced = self::pick([$simple, $simple, $child]);
        [$draw, $amount] = [mt_rand(1, 100), mt_rand(1, 99)];
        return match (true) {
            $draw <= 30 => ['save', [self::pick([$listed, $child])], ['cost' => $amount]],
            $draw <= 40 => ['setPrice', $priced, $amount],
            $draw <= 48 => ['save', [$listed], ['name' => self::pick(["item $amount", "$amount item"])]],
            $draw <= 58 => $this->move($listed),
            $draw <= 68 => ['setPosition', $listed, $this->listed[$listed], $amount - 50],
            $draw <= 76 => ['save', [$simple], ['visibility' => self::pick([self::NOT_VISIBLE, 2, 3, self::VISIBLE])]],
            $draw <= 86 => $this->toggleLink($parent, $child),
            default => ['setStock', [$priced], 'default', self::pick([0, $amount])],
        };
    }

    /** @return list<mixed> */
    private function move(string $sku): array
    {
        $this->listed[$sku] = self::pick($this->categories);
        return ['setCategory', $sku, $this->listed[$sku]];
    }

    /** @return list<mixed> */
    private function toggleLink(string $parent, string $child): array
    {
        $this->children[$parent][$child] = !$this->children[$parent][$child];
        return ['setChildren', $parent, array_keys(array_filter($this->children[$parent]))];
    }

    /**
     * @template T
     * @param non-empty-array<T> $values
     * @return T
     */
    private static function pick(array $values): mixed
    {
        return array_values($values)[mt_rand(0, count($values) - 1)];
    }
}
