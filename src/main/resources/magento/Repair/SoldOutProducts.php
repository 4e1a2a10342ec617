<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use IndexerCoordinator\Cron\Catalog\Ids;
use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Catalog\Reservations;
use IndexerCoordinator\Cron\Catalog\StockIndex;
use IndexerCoordinator\Cron\Changelog\ViewRecord;
use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Shop\Database;
use IndexerCoordinator\Cron\Shop\Shop;

/**
 * Notices that a product has been sold out or restocked in the default stock, in a shop that shows sold-out products.
 * They keep their prices there, so only a record reveals it. Their search documents and their parents' prices change.
 * A reserved product counts as neither.
 */
final class SoldOutProducts
{
    private const FLAG = 'sold_out';
    private const SOLD_OUT = 'SELECT product_id FROM {cataloginventory_stock_status} WHERE stock_status = 0';

    public function __construct(private Shop $shop)
    {
    }

    /**
     * @param ViewRecord $view that of the stock view. A rebuild outdates the stored products.
     * @param list<int> $products those that the stock view has indexed
     * @param callable(list<int>): void $queue receives the products before they count as handled
     */
    public function findChanges(ViewRecord $view, array $products, callable $queue): void
    {
        if (!$this->shop->showsSoldOut()) {
            $view->soldOutSince = null;
            return;
        }
        $database = $this->shop->database;
        $finder = new Products($database);
        $family = Ids::distinct($finder->withParents($products));
        $reserved = $this->reservedAmong($family);
        $family = Ids::without($family, $reserved);
        $rebuilt = (string) $this->shop->indexer(Views::STOCK)->getState()->getUpdated();
        $stored = $view->soldOutSince === $rebuilt ? $database->flag(self::FLAG) : [];
        if (!isset($stored['ids'])) {
            $queue(Ids::without($family, $finder->withParents($reserved)));
            if (!$stored) {
                $this->storeAll();
                $view->soldOutSince = $rebuilt;
            }
            return;
        }
        $soldOut = $finder->select(self::SOLD_OUT . ' AND product_id IN (?)', $family);
        $new = Ids::without($soldOut, $stored['ids']);
        $restocked = Ids::common(Ids::without($family, $soldOut), $stored['ids']);
        if ($new || $restocked) {
            $queue([...$new, ...$restocked]);
            $this->store([...Ids::without($stored['ids'], $restocked), ...$new]);
        }
    }

    private function storeAll(): void
    {
        $soldOut = $this->shop->database->ids(self::SOLD_OUT . ' LIMIT ' . (Database::MAX_STORED_IDS + 1));
        if (count($soldOut) <= Database::MAX_STORED_IDS) {
            // The shipment of their last units must still count as a change.
            $soldOut = Ids::without($soldOut, $this->reservedAmong($soldOut));
        }
        $this->store($soldOut);
    }

    /**
     * @param list<int> $products
     * @return list<int>
     */
    private function reservedAmong(array $products): array
    {
        return (new Reservations($this->shop))->inStock(StockIndex::DEFAULT_STOCK, $products);
    }

    /** @param list<int> $ids */
    private function store(array $ids): void
    {
        $record = count($ids) > Database::MAX_STORED_IDS ? ['overflow' => true] : ['ids' => $ids];
        $this->shop->database->setFlag(self::FLAG, $record);
    }
}
