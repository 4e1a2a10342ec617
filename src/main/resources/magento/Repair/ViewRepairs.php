<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Changelog\ViewQueue;
use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Shop\Shop;

/** Starts the repairs that follow the update of a view. UnloggedChanges starts those that no update announces. */
final class ViewRepairs
{
    public function __construct(private Shop $shop, private Views $views)
    {
    }

    /** @param list<int> $products those that the view has just indexed */
    public function after(ViewQueue $queue, array $products): void
    {
        $view = $queue->id;
        if ($view === Products::RULE_DEFINITIONS) {
            RulePrices::ofView($this->shop)->queueDifferences();
        }
        if ($view === Views::STOCK) {
            $reprice = fn (array $flipped) => $this->views->changed($flipped, [Views::PRICE]);
            (new SoldOutProducts($this->shop))->findChanges($queue->record, $products, $reprice);
        }
        if ($view === Products::INVENTORY) {
            (new SavedStock($this->shop, $this->views))->check($products);
        }
        // Editing a product saves its stock too. If that is unchanged, the inventory view's trigger does not fire.
        if (in_array($view, [...Views::STOCKS, Views::SEARCH], true)) {
            (new BundleStock($this->shop, $this->views))->check($products);
            (new NewBundles($this->shop, $this->views))->addMissingRows($products);
        }
        // A deletion fires only the triggers of the product table, which the price view has.
        if ($view === Views::PRICE) {
            $this->repairDeleted((new Products($this->shop->database))->deleted($products));
        }
    }

    /** @param list<int> $deleted */
    private function repairDeleted(array $deleted): void
    {
        if ($deleted) {
            (new RemovedLinks($this->shop->database))->suspect();
            $view = $this->views->firstScheduled(Views::CATEGORIES, Views::ATTRIBUTES);
            $this->views->changed($deleted, [$view]);
        }
    }
}
