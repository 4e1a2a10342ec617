<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use IndexerCoordinator\Cron\Catalog\Ids;
use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Shop\Database;

/**
 * Finds the products of imports that have ended. An import writes links, stock and options after the attributes, into
 * tables that most views have no trigger on. That matters for new products, and for rows with such columns.
 *
 * Magento stores a checked file in bunches of rows, marks them as processed at the end of the import, and deletes them
 * when it checks the next file. A killed import looks like a running one, so unfinished bunches are examined too.
 */
final class Imports
{
    private const TABLE = 'importexport_importdata';
    private const STOCK = 'cataloginventory_stock_item';
    /** Magento deletes an unfinished bunch after a day. Saves that are older than this do not count as its import. */
    private const MAX_LOOKBACK = 86400;

    /** By table, a query for what an import writes after the attributes. */
    private const LATE_WRITES = [
        'catalog_product_relation' => '* FROM %s WHERE parent_id',
        'catalog_product_super_link' => '* FROM %s WHERE parent_id',
        'catalog_product_bundle_option' => '* FROM %s WHERE parent_id',
        'catalog_product_bundle_selection' => '* FROM %s WHERE parent_product_id',
        'downloadable_link_price' => '* FROM %s JOIN {downloadable_link} USING (link_id) WHERE product_id',
        self::STOCK => 'product_id, is_in_stock, manage_stock, backorders FROM %s WHERE product_id',
        'catalog_product_option_price' => '* FROM {catalog_product_option} LEFT JOIN %s USING (option_id)'
            . ' WHERE product_id',
        'catalog_product_option_type_price' => '* FROM %s JOIN {catalog_product_option_type_value}'
            . ' USING (option_type_id) JOIN {catalog_product_option} USING (option_id) WHERE product_id',
    ];

    private Products $products;
    private ImportColumns $columns;
    private ImportedProducts $found;

    public function __construct(private Database $database, private int $now)
    {
        $this->products = new Products($database);
        $this->columns = new ImportColumns($database);
        $this->found = new ImportedProducts();
    }

    /** @param callable(ImportedProducts): void $repair receives the products before they count as handled */
    public function find(callable $repair): void
    {
        $counter = $this->counter();
        if ($counter === null) {
            return;
        }
        $last = ImportRecord::load($this->database);
        $seen = $last === null || $counter < $last->counter ? 0 : $last->seen;
        $sql = 'SELECT id, entity, is_processed, UNIX_TIMESTAMP(updated_at) AS time FROM {' . self::TABLE . '}'
            . " WHERE id > $seen OR id IN (?)";
        $rows = $this->database->rows($sql, array_keys($last->open ?? []));
        $ids = array_map('intval', array_column($rows, 'id'));
        $this->found->unlogged = $last === null ? [] : $this->ofDeletedBunches($last, $counter, $ids);
        $open = [];
        foreach ($rows as ['id' => $id, 'entity' => $entity, 'is_processed' => $isProcessed, 'time' => $time]) {
            // Imports of advanced prices and stock sources write only to tables that have triggers.
            if ($entity !== 'catalog_product') {
                continue;
            }
            $open[$id] = $last->open[$id] ?? new OpenBunch((int) ($isProcessed ? $last->time ?? $time : $time));
            if (!$isProcessed) {
                $this->examine((int) $id, $open[$id]);
            } elseif ($data = $this->rowsOf((int) $id)) { // If it was just deleted, it stays open for the next run.
                $this->classify($data, $this->products->withSkus(self::skus($data)), $open[$id]);
                unset($open[$id]);
            }
        }
        $repair($this->found);
        (new ImportRecord($counter, max([$seen, ...$ids]), $open, $this->now))->save($this->database);
    }

    /**
     * The highest id ever given to a bunch. MySQL caches the value in information_schema for a day.
     *
     * @return int|null null if the shop does not record the end of an import, as before Magento 2.4.6
     */
    private function counter(): ?int
    {
        $sql = 'SHOW CREATE TABLE {' . self::TABLE . '}';
        $definition = $this->database->hasTable(self::TABLE) ? $this->database->rows($sql, [])[0]['Create Table'] : '';
        if (!str_contains($definition, 'is_processed')) {
            return null;
        }
        return preg_match('/ AUTO_INCREMENT=(\d+)/', $definition, $next) ? $next[1] - 1 : 0;
    }

    /**
     * Without their SKUs, only the time of the last save identifies the products.
     *
     * @param list<int> $existing the open and new bunches that still exist
     * @return list<int>
     */
    private function ofDeletedBunches(ImportRecord $last, int $counter, array $existing): array
    {
        $new = array_filter($existing, fn (int $id): bool => $id > $last->counter && $id <= $counter);
        $starts = count($new) === $counter - $last->counter ? [] : [$last->time];
        foreach (array_diff_key($last->open, array_flip($existing)) as $deleted) {
            $starts[] = max($deleted->checked, $last->time - self::MAX_LOOKBACK);
        }
        return $starts ? $this->products->savedSince(min($starts)) : [];
    }

    /**
     * @param list<array<string, mixed>> $rows
     * @param list<int> $products those of the rows that the import has reached
     */
    private function classify(array $rows, array $products, OpenBunch $bunch): void
    {
        $having = function (callable $test) use ($rows, $products): array {
            $skus = self::skus(array_filter($rows, $test));
            return $skus ? Ids::common($products, $this->products->withSkus($skus)) : [];
        };
        array_push($this->found->all, ...$products);
        array_push($this->found->unlogged, ...$this->products->createdSince($products, $bunch->checked));
        array_push($this->found->unlogged, ...$having($this->columns->writesUnlogged(...)));
        array_push($this->found->filters, ...$having($this->columns->writesFilters(...)));
        array_push($this->found->stockSettings, ...$having($this->columns->writesStockSettings(...)));
    }

    /** Classifies the products of an unfinished bunch, if its import has advanced. */
    private function examine(int $id, OpenBunch $bunch): void
    {
        if (!$bunch->takeExamination($this->now)) {
            return;
        }
        $rows = $this->rowsOf($id);
        $products = $this->products->withSkus(self::skus($rows), savedSince: $bunch->checked);
        if (!$products) {
            return;
        }
        $linkIds = $this->products->linkIds($products);
        $written = [$products];
        foreach (array_filter(self::LATE_WRITES, $this->database->hasTable(...), ARRAY_FILTER_USE_KEY) as $in => $sql) {
            $ids = $in === self::STOCK ? $products : $linkIds;
            $written[] = $this->database->rows(sprintf("SELECT $sql IN (?)", '{' . $in . '}'), $ids);
        }
        [$before, $bunch->digest] = [$bunch->digest, md5(serialize($written))];
        if ($bunch->digest !== $before) {
            $this->classify($rows, $products, $bunch);
        }
    }

    /** @return list<array<string, mixed>> each with a SKU */
    private function rowsOf(int $bunch): array
    {
        $data = $this->database->value('SELECT data FROM {' . self::TABLE . '} WHERE id = ?', [$bunch]);
        $rows = array_values((array) json_decode($data, true));
        foreach (array_keys($rows) as $index) {
            // A row without a SKU continues the previous product.
            $rows[$index]['sku'] ??= $rows[$index - 1]['sku'] ?? '';
        }
        return $rows;
    }

    /**
     * @param array<array<string, mixed>> $rows
     * @return list<string>
     */
    private static function skus(array $rows): array
    {
        return array_map('strval', array_column($rows, 'sku'));
    }
}
