<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Collision;

use IndexerCoordinator\Check\Storefront\Assortment;
use IndexerCoordinator\Check\Storefront\Page;
use IndexerCoordinator\Check\TestShop;

/** Price changes that only a rebuild picks up, and the pages that show them. */
final class Prices
{
    private const DISCOUNTS = [10, 15];
    /** Matches some of the discounted products, and more of them with the higher discount. */
    private const FILTER = 'price=0-73';

    private int $rule;
    private int $discounted;
    private int $undiscounted;

    public function __construct(private TestShop $shop)
    {
        $assortment = new Assortment($shop);
        $assortment->import();
        $this->discounted = $assortment->categoryId(Assortment::REPRICED);
        $this->undiscounted = $assortment->categoryId(Assortment::UNCHANGED);
        $shop->sql('UPDATE {catalogrule} SET is_active = 0');
        $condition = ['attribute' => 'category_ids', 'operator' => '==', 'value' => "$this->discounted"];
        $this->rule = $shop->replaceRule('Probe collisions', $condition);
        register_shutdown_function($shop->sql(...), "DELETE FROM {catalogrule} WHERE rule_id = $this->rule");
        $this->changeDiscount();
    }

    /** @return array<string, Page> by name */
    public function pages(): array
    {
        return [
            'discounted category' => Page::ofCategory($this->discounted, 'p=1'),
            'price filter' => Page::ofCategory($this->discounted, self::FILTER),
            'category sorted by price' => Page::ofCategory($this->undiscounted, 'product_list_order=price'),
            'discounted product' => Page::ofProduct($this->productsOf($this->discounted)[0]),
        ];
    }

    /** Like "Apply Rules" in the Admin, this invalidates rules, prices and search. */
    public function applyNewDiscount(): void
    {
        $this->withoutChangelogs($this->changeDiscount(...));
        $this->shop->magento('indexer:reset', Scenarios::RULES);
    }

    /** Reverses the order of the prices in the category without a rule, and leaves no changelog row. */
    public function reverseUnlogged(): void
    {
        $ids = $this->productsOf($this->undiscounted);
        $positions = array_keys(array_intersect($this->shop->products, $ids));
        $prices = array_map($this->shop->indexedPrice(...), $positions);
        $this->withoutChangelogs(fn () => array_map($this->shop->setPrice(...), $positions, array_reverse($prices)));
    }

    /** A view update would otherwise index the change before the rebuilds, and hide their result. */
    private function withoutChangelogs(callable $change): void
    {
        $this->shop->sql('START TRANSACTION');
        $change();
        foreach ($this->shop->sql("SELECT * FROM {mview_state} WHERE mode = 'enabled'") as $view) {
            $this->shop->sql("DELETE FROM {{$view['view_id']}_cl} WHERE version_id > " . (int) $view['version_id']);
        }
        $this->shop->sql('COMMIT');
    }

    private function changeDiscount(): void
    {
        [$low, $high] = self::DISCOUNTS;
        $this->shop->sql("UPDATE {catalogrule} SET discount_amount = IF(discount_amount = $low, $high, $low)
            WHERE rule_id = $this->rule");
    }

    /** @return list<int> */
    private function productsOf(int $category): array
    {
        $rows = $this->shop->sql("SELECT product_id FROM {catalog_category_product} WHERE category_id = $category");
        return array_column($rows, 'product_id');
    }
}
