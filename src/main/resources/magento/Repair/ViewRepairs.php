<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Changelog\ViewQueue;
use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Shop\Shop;

/** The repairs that follow the update of a view. UnloggedChanges has those that no update announces. */
final class ViewRepairs
{
    public function __construct(private Shop $shop, private Views $views, private SalableAgain $salable)
    {
    }

    /** @return list<Repair> each takes the products that the view has just indexed */
    public function after(ViewQueue $queue): array
    {
        [$shop, $views] = [$this->shop, $this->views];
        $bundles = [
            new Repair('bundle stock', Repair::OF_STOCK, (new BundleStock($shop, $views))->check(...)),
            new Repair('new bundles', Repair::OF_STOCK, (new NewBundles($shop, $views))->addMissingRows(...)),
        ];
        $restocked = fn (array $products) => $this->salable->afterStockUpdate($queue->id, $products);
        $salable = new Repair(SalableAgain::NAME, Repair::OF_STOCK, $restocked);
        return match ($queue->id) {
            Products::RULE_DEFINITIONS => [
                new Repair('rule prices', Repair::OF_PRICES, RulePrices::ofView($shop)->queueDifferences(...)),
            ],
            Views::STOCK => [
                new Repair('sold-out products', Repair::OF_PRICES, fn (array $ids) => $this->reprice($queue, $ids)),
                ...$bundles,
                $salable,
            ],
            Products::INVENTORY => [
                new Repair('saved stock', Repair::OF_STOCK, (new SavedStock($shop, $views))->check(...)),
                ...$bundles,
                $salable,
            ],
            Views::RULES => [new Repair(StockRules::NAME, Repair::OF_STOCK, $this->salable->afterRuleUpdate(...))],
            // Editing a product saves its stock too. If that is unchanged, the inventory view's trigger does not fire.
            Views::SEARCH => [...$bundles, $this->watchUnsalable($queue->id)],
            // A deletion fires only the triggers of the product table, which the price view has.
            Views::PRICE => [
                new Repair('deleted products', Views::PRODUCT_VIEWS, $this->repairDeleted(...)),
                $this->watchUnsalable($queue->id),
            ],
            default => [],
        };
    }

    /** Precedes and follows the views that remove unsalable products, because an order can come during the update. */
    public function watchUnsalable(string $view): Repair
    {
        $watch = fn (array $products) => $this->salable->watch($view, $products);
        if ($view === Views::RULES) {
            return new Repair(StockRules::NAME, Repair::OF_STOCK, $watch);
        }
        return new Repair(SalableAgain::NAME, Repair::OF_STOCK, $watch);
    }

    /** @param list<int> $products */
    private function reprice(ViewQueue $stock, array $products): void
    {
        $queue = fn (array $flipped) => $this->views->changed($flipped, [Views::PRICE]);
        (new SoldOutProducts($this->shop))->findChanges($stock->record, $products, $queue);
    }

    /** @param list<int> $products */
    private function repairDeleted(array $products): void
    {
        if ($deleted = (new Products($this->shop->database))->deleted($products)) {
            (new RemovedLinks($this->shop->database))->suspect();
            $view = $this->views->firstScheduled(Views::CATEGORIES, Views::ATTRIBUTES);
            $this->views->changed($deleted, [$view]);
        }
    }
}
