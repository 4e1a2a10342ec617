<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Catalog;

use IndexerCoordinator\Cron\Shop\Shop;

/**
 * Finds the *reserved* products: those that a stock index marks as unsalable only because orders hold their units, or
 * those of their children. That mark alone hides them, so a cancellation returns them at once, with their prices and
 * rules. An update in the meantime would index them as sold out, so a repair needs a different reason to queue them.
 */
final class Reservations
{
    private Products $products;

    public function __construct(private Shop $shop)
    {
        $this->products = new Products($shop->database);
    }

    /**
     * @param list<int> $products
     * @return list<int> those of them that are reserved in this stock
     */
    public function inStock(int $stock, array $products): array
    {
        if (!$this->shop->hasMultiSourceInventory()) {
            return [];
        }
        $index = new StockIndex($this->shop, $stock);
        $unsalable = $index->unsalableAmong($products)->ids();
        $ordered = $index->orderedAmong([...$unsalable, ...$this->products->children($unsalable)]);
        return Ids::common($unsalable, $this->products->withParents($ordered));
    }

    /**
     * @param list<int> $products
     * @return array<int, array<int, true>> by product, the websites on which it is reserved
     */
    public function websitesOf(array $products): array
    {
        $reserved = [];
        foreach ($products ? (new Salability($this->shop))->websitesByStock() : [] as $stock => $websites) {
            foreach ($this->inStock($stock, $products) as $id) {
                $reserved[$id] = ($reserved[$id] ?? []) + array_fill_keys($websites, true);
            }
        }
        return $reserved;
    }

    /**
     * Magento updates a product on all websites at once. It includes its parents, and for rules its children.
     *
     * @param list<int> $products
     * @return list<int> those of them whose update would include a reserved product
     */
    public function involving(array $products): array
    {
        $reserved = array_keys($this->websitesOf($this->withRelatives($products)));
        return Ids::common($products, $this->withRelatives($reserved));
    }

    /**
     * @param list<int> $products
     * @return list<int>
     */
    private function withRelatives(array $products): array
    {
        return Ids::distinct([...$this->products->withParents($products), ...$this->products->children($products)]);
    }
}
