<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use Closure;
use IndexerCoordinator\Cron\Catalog\Ids;
use IndexerCoordinator\Cron\Shop\Database;
use IndexerCoordinator\Cron\Shop\Shop;

/**
 * Repairs products whose saving process may not have finished: at once, and again in the next two scheduled runs,
 * which spans at least a minute. The record has the products since the last scheduled run ("ids") and before it.
 */
final class RepeatedRepair
{
    private const BATCH = 1000;

    /**
     * @param Closure(list<int>): void $repair
     * @param list<string> $indexers rebuilt instead if there are too many products to remember
     */
    public function __construct(
        private Shop $shop,
        private string $flag,
        private Closure $repair,
        private array $indexers
    ) {
    }

    /** @param list<int> $products */
    public function start(array $products): void
    {
        if (!$products) {
            return;
        }
        $stored = $this->shop->database->flag($this->flag);
        $recent = Ids::distinct([...$stored['ids'] ?? [], ...$products]);
        $earlier = Ids::without($stored['earlier'] ?? [], $products);
        if (count($recent) + count($earlier) > Database::MAX_STORED_IDS) {
            (new RequiredRebuilds($this->shop))->add($this->indexers, 'the stock of too many products was saved');
            $recent = $earlier = $products = [];
        }
        $this->shop->database->setFlag($this->flag, array_filter(['ids' => $recent, 'earlier' => $earlier]));
        array_map($this->repair, array_chunk($products, self::BATCH));
    }

    public function repeat(): void
    {
        $stored = $this->shop->database->flag($this->flag) + ['ids' => [], 'earlier' => []];
        if ($products = Ids::distinct([...$stored['ids'], ...$stored['earlier']])) {
            array_map($this->repair, array_chunk($products, self::BATCH));
            $this->shop->database->setFlag($this->flag, array_filter(['earlier' => $stored['ids']]));
        }
    }
}
