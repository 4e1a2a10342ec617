<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use IndexerCoordinator\Cron\Catalog\IdSet;
use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Catalog\RuleConditions;
use IndexerCoordinator\Cron\Catalog\StockIndex;
use IndexerCoordinator\Cron\Changelog\RebuildCheckpoint;
use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Shop\Shop;
use Magento\Framework\Exception\LocalizedException;
use Magento\InventorySalesApi\Api\AreProductsSalableInterface;

/**
 * The part of SalableAgain for catalog rules that depend on the stock status. These rules read reservations and sources
 * directly, so a product can lose its discount before the stock index marks it as unsalable. Such a product is
 * *unconfirmed*. If it is released before the consumer or a rebuild has acted, the index never shows a change.
 */
final class StockRules
{
    public const NAME = 'rules on the stock status';

    /** For each stock and scan. Asking Magento about a product takes about a millisecond. */
    private const MAX_QUESTIONS = 1000;
    /** Followed by the id of a stock. Exists from an overflow until none of its products is unconfirmed. */
    private const OVERFLOW = 'unconfirmed_overflow_';

    private Products $products;

    public function __construct(private Shop $shop, private Views $views)
    {
        $this->products = new Products($shop->database);
    }

    /** False if the rule view cannot be queued. Without its module, the table of rules is missing too. */
    public function exist(): bool
    {
        $view = $this->views->queues[Views::RULES] ?? null;
        return $view?->log->exists() && (new RuleConditions($this->shop->database))->dependOnStockStatus();
    }

    /** @param IdSet $updated products of a rule update that the stock's index marks as salable */
    public function addUnconfirmed(UnsalableRecord $record, int $stock, IdSet $updated): void
    {
        $found = $this->unsalableNow($stock, $this->suspects($stock, $updated));
        $record->setUnconfirmed($stock, $record->unconfirmed($stock)->with($found));
    }

    /**
     * Also hands the products that the index has confirmed over to the scan of that index.
     *
     * @return list<int> the unconfirmed products that are salable again
     */
    public function findReleased(UnsalableRecord $record, int $stock, StockIndex $index): array
    {
        $unconfirmed = $record->unconfirmed($stock);
        if (!$unconfirmed->blocks || !$this->exist()) {
            $record->setUnconfirmed($stock, new IdSet([]));
            if ($this->shop->database->flag(self::OVERFLOW . $stock)) {
                $this->shop->database->setFlag(self::OVERFLOW . $stock, []);
            }
            return [];
        }
        $confirmed = $index->unsalableAmong($unconfirmed->ids());
        $record->add($stock, $confirmed);
        $open = $unconfirmed->without($confirmed);
        $asked = $this->takeTurn($stock, $open);
        $released = $asked->without($this->unsalableNow($stock, $asked));
        $record->setUnconfirmed($stock, $open->without($released));
        return $released->ids();
    }

    /**
     * Selects the products that this scan asks about. An overflow invalidates the rules, but only once, because a
     * rebuild does not end it. Nor does it help the products that are released later, so the scans ask in turns.
     */
    private function takeTurn(int $stock, IdSet $open): IdSet
    {
        $ids = $open->ids();
        if (count($ids) <= self::MAX_QUESTIONS) {
            return $open;
        }
        $last = $this->shop->database->flag(self::OVERFLOW . $stock)['last'] ?? null;
        if ($last === null) {
            $reason = 'too many reservations are missing from the stock index';
            (new RequiredRebuilds($this->shop))->add([Products::RULE_DEFINITIONS], $reason);
        }
        sort($ids);
        $waiting = array_filter($ids, fn (int $id): bool => $id > ($last ?? 0));
        $turn = array_slice([...$waiting, ...$ids], 0, self::MAX_QUESTIONS);
        $this->shop->database->setFlag(self::OVERFLOW . $stock, ['last' => end($turn)]);
        return IdSet::of($turn);
    }

    /** Leaves out the products for which the index cannot be behind, because asking Magento is slow. */
    private function suspects(int $stock, IdSet $products): IdSet
    {
        $sql = 'SELECT entity_id FROM {catalog_product_entity} JOIN {inventory_reservation} USING (sku)'
            . " WHERE stock_id = $stock AND entity_id IN (?) GROUP BY entity_id HAVING SUM(quantity) < 0";
        $suspects = $this->products->select($sql, $products->ids());
        // A change of sources invalidates the index.
        if (!str_starts_with(RebuildCheckpoint::indexerStamp($this->shop->database, Products::INVENTORY), 'valid/')) {
            $suspects = [...$suspects, ...$this->withoutSupply($stock, $products)];
        }
        return $products->common(IdSet::of($this->products->withParents($suspects)));
    }

    /** @return list<int> those that have source items, but no units in an enabled source of the stock */
    private function withoutSupply(int $stock, IdSet $products): array
    {
        $sql = "SELECT entity_id FROM {catalog_product_entity} JOIN {inventory_source_item} item USING (sku)
            JOIN {inventory_source} place ON place.source_code = item.source_code
            LEFT JOIN {inventory_source_stock_link} link ON link.source_code = item.source_code AND stock_id = $stock
            WHERE entity_id IN (?) GROUP BY entity_id
            HAVING NOT MAX(stock_id IS NOT NULL AND place.enabled AND item.status AND item.quantity > 0)";
        return $this->products->select($sql, $products->ids());
    }

    private function unsalableNow(int $stock, IdSet $products): IdSet
    {
        if (!$products->blocks) {
            return $products;
        }
        $unsalable = [];
        $sql = 'SELECT entity_id, sku FROM {catalog_product_entity} WHERE entity_id IN (?)';
        foreach ($this->shop->database->rows($sql, $products->ids()) as ['entity_id' => $id, 'sku' => $sku]) {
            if (!$this->isSalable((string) $sku, $stock)) {
                $unsalable[] = (int) $id;
            }
        }
        return IdSet::of($unsalable);
    }

    /** Asks the service that the rules use. */
    private function isSalable(string $sku, int $stock): bool
    {
        try {
            $results = $this->shop->objects->get(AreProductsSalableInterface::class)->execute([$sku], $stock);
            return current($results)->isSalable();
        } catch (LocalizedException) {
            // A product that is faulty or has just been deleted must not fail the run, and needs no watching.
            return true;
        }
    }
}
