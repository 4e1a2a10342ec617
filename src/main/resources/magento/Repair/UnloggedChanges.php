<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use IndexerCoordinator\Cron\Catalog\Ids;
use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Shop\Shop;
use IndexerCoordinator\Cron\View\ViewDependencies;
use Throwable;

/** Queues the changes that no trigger writes to the changelogs. */
final class UnloggedChanges
{
    private Products $products;
    private RemovedLinks $links;

    public function __construct(private Shop $shop, private ViewDependencies $dependencies)
    {
        $this->products = new Products($shop->database);
        $this->links = new RemovedLinks($shop->database);
    }

    /** Returns whether it succeeded. The next run repeats a search that has failed. */
    public function queue(): bool
    {
        $now = $this->shop->now();
        $searches = [
            'imports' => fn () => (new Imports($this->shop->database, $now))->find($this->imported(...)),
            'product links' => fn () => $this->links->find($now, $this->relinked(...)),
            'saved stock' => fn () => (new SavedStock($this->shop, $this->dependencies))->checkAgain(),
            'bundle stock' => fn () => (new BundleStock($this->shop, $this->dependencies))->checkAgain(),
            'dated prices' => fn () => (new DatedPrices($this->shop))->find($this->repriced(...)),
        ];
        $succeeded = true;
        foreach ($searches as $subject => $search) {
            try {
                $search();
            } catch (Throwable $error) {
                $this->shop->report($subject, $error);
                $succeeded = false;
            }
        }
        return $succeeded;
    }

    /** @param list<int> $products */
    private function imported(array $products): void
    {
        if ($this->products->children($products) || $this->products->composite($products)) {
            $this->links->suspect(); // The import may have replaced or removed children.
        }
        $this->relinked($products);
    }

    /** @param list<int> $products */
    private function relinked(array $products): void
    {
        // Children get the rules of their parent, and its stock is indexed only through their source items.
        $family = Ids::distinct([...$products, ...$this->products->children($products)]);
        $this->dependencies->changed($family, ViewDependencies::PRODUCT_VIEWS);
    }

    /** @param list<int> $products */
    private function repriced(array $products): void
    {
        $this->dependencies->changed($products, [ViewDependencies::PRICE]);
    }
}
