<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Catalog;

use IndexerCoordinator\Cron\Shop\Database;
use IndexerCoordinator\Cron\Shop\Shop;
use Magento\Catalog\Model\Indexer\Product\Price\DimensionCollectionFactory;
use Magento\Catalog\Model\Indexer\Product\Price\TableMaintainer;

/**
 * Compares the stock indexes with the price index. Magento leaves a product out of a website's prices while it is sold
 * out there, but does not always index its price again when that changes.
 */
final class Salability
{
    private const DEFAULT_STOCK = StockIndex::DEFAULT_STOCK;
    private const BATCH = 10000;
    /** Above this, reading the threshold of each unsalable product is about as cheap as looking these products up. */
    private const MAX_NEGATIVE = 50000;

    private Database $database;

    public function __construct(private Shop $shop)
    {
        $this->database = $shop->database;
    }

    /**
     * @param list<int> $products
     * @return list<int> those of them and of their parents that have stock but no price, or a price but no stock.
     *     A reserved product may have a price or lack it.
     */
    public function mispriced(array $products): array
    {
        $showsSoldOut = $this->shop->showsSoldOut();
        $mispriced = [];
        for ($start = 0; $start < count($products); $start += self::BATCH) {
            $family = (new Products($this->database))->withParents(array_slice($products, $start, self::BATCH));
            [$salable, $priced] = [$this->salable($family), $this->priced($family)];
            $reserved = (new Reservations($this->shop))->websitesOf($family);
            foreach ($family as $id) {
                [$selling, $pricing] = [$salable[$id] ?? [], $priced[$id] ?? []];
                $stocked = $selling + ($reserved[$id] ?? []);
                // If sold-out products keep their prices, each order on another website would queue them.
                $surplus = $showsSoldOut && $stocked ? [] : array_diff_key($pricing, $stocked);
                if ($surplus || array_diff_key($selling, $pricing)) {
                    $mispriced[$id] = true;
                }
            }
        }
        return array_keys($mispriced);
    }

    /**
     * @param list<int> $products
     * @return list<int> those that no website lists
     */
    public function hiddenEverywhere(array $products): array
    {
        $hidden = [];
        foreach ($this->shop->showsSoldOut() ? [] : array_chunk($products, self::BATCH) as $batch) {
            array_push($hidden, ...Ids::without($batch, array_keys($this->salable($batch))));
        }
        return $hidden;
    }

    /** @return list<int> all products that lack a price on a website where they are salable */
    public function unpriced(): array
    {
        // Magento leaves disabled products out of this index, but not out of those of other stocks.
        $enabled = $this->database->ids('SELECT product_id FROM {cataloginventory_stock_status}');
        $unpriced = [];
        foreach (array_chunk($enabled, self::BATCH) as $batch) {
            $priced = $this->priced($batch);
            foreach ($this->salable($batch) as $id => $websites) {
                if (array_diff_key($websites, $priced[$id] ?? [])) {
                    $unpriced[] = $id;
                }
            }
        }
        return $unpriced;
    }

    /** @return list<int>|null the products with a negative out-of-stock threshold; null if there are many */
    public function withNegativeThreshold(): ?array
    {
        $products = $this->database->ids('SELECT product_id FROM {cataloginventory_stock_item} item'
            . " WHERE {$this->shop->stockOption('min_qty')} < 0 LIMIT " . self::MAX_NEGATIVE);
        return count($products) < self::MAX_NEGATIVE ? $products : null;
    }

    /** @return list<int> the non-default stocks that a website sells from */
    public function ownStocks(): array
    {
        return Ids::without(array_keys($this->websitesByStock()), [self::DEFAULT_STOCK]);
    }

    /** @return list<int> the stores whose website does not sell from the default stock */
    public function storesWithOwnStock(): array
    {
        $websites = array_merge(...array_diff_key($this->websitesByStock(), [self::DEFAULT_STOCK => true]));
        $sql = 'SELECT store_id FROM {store} WHERE store_id > 0 AND website_id IN (?)';
        return $websites ? $this->database->ids($sql, $websites) : [];
    }

    /**
     * @param list<int> $products
     * @return array<int, array<int, true>> by product, the websites on which it is salable
     */
    private function salable(array $products): array
    {
        $queries = [];
        foreach ($this->websitesByStock() as $stock => $websites) {
            $source = $stock === self::DEFAULT_STOCK
                ? 'JOIN {cataloginventory_stock_status} s USING (product_id) WHERE s.stock_status = 1'
                : 'JOIN {catalog_product_entity} ON entity_id = product_id'
                    . " JOIN {inventory_stock_$stock} s USING (sku) WHERE s.is_salable = 1";
            $queries[] = "SELECT product_id AS entity_id, w.website_id FROM {catalog_product_website} w $source"
                . ' AND w.website_id IN (' . implode(',', $websites) . ') AND product_id IN (?)';
        }
        return $this->websitesByProduct($queries, $products);
    }

    /**
     * @param list<int> $products
     * @return array<int, array<int, true>> by product, the websites on which it has a price
     */
    private function priced(array $products): array
    {
        $tables = $this->shop->objects->get(TableMaintainer::class);
        $queries = [];
        foreach ($this->shop->objects->get(DimensionCollectionFactory::class)->create() as $dimensions) {
            $table = $tables->getMainTableByDimensions($dimensions);
            $queries[] = "SELECT DISTINCT entity_id, website_id FROM $table WHERE entity_id IN (?)";
        }
        return $this->websitesByProduct($queries, $products);
    }

    /** @return array<int, list<int>> without a new stock, whose index does not exist until it is rebuilt */
    public function websitesByStock(): array
    {
        $sql = $this->shop->hasMultiSourceInventory()
            ? 'SELECT stock_id, website_id FROM {store_website} w'
                . " JOIN {inventory_stock_sales_channel} c ON c.code = w.code AND c.type = 'website'"
            : 'SELECT ' . self::DEFAULT_STOCK . ' AS stock_id, website_id FROM {store_website}';
        $websites = [];
        foreach ($this->database->rows("$sql ORDER BY website_id", []) as $row) {
            $websites[(int) $row['stock_id']][] = (int) $row['website_id'];
        }
        $isIndexed = fn (int $stock): bool => $stock === self::DEFAULT_STOCK
            || $this->database->hasTable("inventory_stock_$stock");
        return array_filter($websites, $isIndexed, ARRAY_FILTER_USE_KEY);
    }

    /**
     * @param list<string> $queries
     * @param list<int> $products
     * @return array<int, array<int, true>>
     */
    private function websitesByProduct(array $queries, array $products): array
    {
        $websites = [];
        foreach ($queries as $sql) {
            foreach ($this->database->rows($sql, $products) as $row) {
                $websites[(int) $row['entity_id']][(int) $row['website_id']] = true;
            }
        }
        return $websites;
    }
}
