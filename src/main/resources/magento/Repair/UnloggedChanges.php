<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use IndexerCoordinator\Cron\Catalog\Ids;
use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Catalog\Salability;
use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Shop\Shop;

/** Queues the changes that no trigger writes to the changelogs. */
final class UnloggedChanges
{
    private Products $products;
    private RemovedLinks $links;

    public function __construct(private Shop $shop, private Views $views, private SalableAgain $salable)
    {
        $this->products = new Products($shop->database);
        $this->links = new RemovedLinks($shop->database);
    }

    /** @return array<string, callable(): void> by subject. Each may fail without affecting the others. */
    public function searches(): array
    {
        $now = $this->shop->now();
        return [
            'imports' => fn () => (new Imports($this->shop->database, $now))->find($this->imported(...)),
            'product links' => fn () => $this->links
                ->find($now, $this->relinked(...), $this->views->isDeletionPending(...)),
            'saved stock' => fn () => (new SavedStock($this->shop, $this->views))->checkAgain(),
            'bundle stock' => fn () => (new BundleStock($this->shop, $this->views))->checkAgain(),
            SalableAgain::NAME => $this->salable->scan(...),
            'dated prices' => fn () => (new DatedPrices($this->shop))->find($this->repriced(...)),
            'required rebuilds' => fn () => (new RequiredRebuilds($this->shop))->invalidateResumed(),
        ];
    }

    private function imported(ImportedProducts $products): void
    {
        $unlogged = Ids::distinct($products->unlogged);
        if ($this->products->children($unlogged) || $this->products->composite($unlogged)) {
            $this->links->suspect(); // The import may have replaced or removed children.
        }
        $this->relinked($unlogged);
        $this->views->changed(Ids::distinct($products->filters), [Views::ATTRIBUTES]);
        if ($products->stockSettings && (new Salability($this->shop))->ownStocks()) {
            $this->views->changed($this->withChildren($products->stockSettings), [Products::INVENTORY]);
        }
        if ($others = Ids::without(Ids::distinct($products->all), $unlogged)) {
            $this->checkImportedStock($others);
        }
    }

    /**
     * An import saves the stock of every row. If nothing has changed, no trigger fires. Yet the import writes to the
     * stock index itself, and can overwrite what the stock view has just indexed.
     *
     * @param list<int> $products
     */
    private function checkImportedStock(array $products): void
    {
        $status = "IF({$this->shop->stockOption('manage_stock')}, is_in_stock, 1)";
        $sql = 'SELECT product_id FROM {cataloginventory_stock_status} indexed'
            . ' JOIN {cataloginventory_stock_item} item USING (product_id)'
            . ' JOIN {catalog_product_entity} ON entity_id = product_id'
            . ' WHERE product_id IN (?) AND NOT ' . Products::IS_COMPOSITE
            . " AND (indexed.stock_status <> $status OR indexed.qty <> GREATEST(item.qty, 0))";
        $suspects = $this->products->select($sql, $products);
        $this->views->changed($suspects, [Views::STOCK]);
        (new SavedStock($this->shop, $this->views))->check($products);
        (new BundleStock($this->shop, $this->views))->check($products);
    }

    /** @param list<int> $products */
    private function relinked(array $products): void
    {
        $this->views->changed($this->withChildren($products), Views::PRODUCT_VIEWS);
    }

    /**
     * Children get the rules of their parent, and its stock is indexed only through their source items.
     *
     * @param list<int> $products
     * @return list<int>
     */
    private function withChildren(array $products): array
    {
        return Ids::distinct([...$products, ...$this->products->children($products)]);
    }

    /** @param list<int> $products */
    private function repriced(array $products): void
    {
        $this->views->changed($products, [Views::PRICE]);
    }
}
