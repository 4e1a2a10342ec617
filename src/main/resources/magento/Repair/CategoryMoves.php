<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use IndexerCoordinator\Cron\Catalog\Ids;
use IndexerCoordinator\Cron\Shop\Database;
use IndexerCoordinator\Cron\Shop\Hooks;

/**
 * Finds the products that an update of the category tree has really moved. Its changelog does not tell a move from
 * other edits: a new category changes its parent, below which the whole catalog may be.
 */
final class CategoryMoves
{
    private const BATCH = 10000;

    /** @var array<int, int> */
    private array $before = [];

    public function __construct(private Database $database)
    {
    }

    /** @param list<int> $products those that the next update may move */
    public function remember(array $products): void
    {
        $this->before = $this->checksums($products);
    }

    /**
     * @param list<int> $products
     * @return list<int> those whose rows in the category index differ, or were not remembered
     */
    public function moved(array $products): array
    {
        [$before, $this->before] = [$this->before, []];
        $unchanged = $before ? array_intersect_assoc($this->checksums($products), $before) : [];
        return Ids::without($products, array_keys($unchanged));
    }

    /**
     * @param list<int> $products
     * @return array<int, int> by product; empty if they are unknown, so that all products count as moved
     */
    private function checksums(array $products): array
    {
        return Hooks::attempt('comparison of categories', fn (): array => $this->read($products)) ?? [];
    }

    /**
     * @param list<int> $products
     * @return array<int, int> empty while a new store has no index
     */
    private function read(array $products): array
    {
        $checksums = array_fill_keys($products, 0);
        foreach ($this->database->ids('SELECT store_id FROM {store} WHERE store_id > 0') as $store) {
            $table = "catalog_category_product_index_store$store";
            if (!$this->database->hasTable($table)) {
                return [];
            }
            $hash = $this->database->checksum("CONCAT_WS('/', $store, category_id, position, is_parent)");
            $sql = "SELECT product_id, BIT_XOR($hash) AS checksum FROM {{$table}} WHERE product_id IN (?) GROUP BY 1";
            foreach (array_chunk($products, self::BATCH) as $batch) {
                foreach ($this->database->rows($sql, $batch) as ['product_id' => $id, 'checksum' => $checksum]) {
                    $checksums[$id] ^= (int) $checksum;
                }
            }
        }
        return $checksums;
    }
}
