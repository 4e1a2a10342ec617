<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use Closure;
use IndexerCoordinator\Cron\Catalog\Ids;
use IndexerCoordinator\Cron\Shop\Database;
use IndexerCoordinator\Cron\Shop\Shop;

/**
 * Repairs products whose saving process may not have finished: at once, and again in the next two scheduled runs,
 * which spans at least a minute.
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
        $record = new RepairRecord($this->shop->database, $this->flag);
        $record->recent = Ids::distinct([...$record->recent, ...$products]);
        $record->earlier = Ids::without($record->earlier, $products);
        if (count($record->recent) + count($record->earlier) > Database::MAX_STORED_IDS) {
            (new RequiredRebuilds($this->shop))->add($this->indexers, 'the stock of too many products was saved');
            $record->recent = $record->earlier = $products = [];
        }
        $record->save();
        array_map($this->repair, array_chunk($products, self::BATCH));
    }

    public function repeat(): void
    {
        $record = new RepairRecord($this->shop->database, $this->flag);
        if ($products = Ids::distinct([...$record->recent, ...$record->earlier])) {
            array_map($this->repair, array_chunk($products, self::BATCH));
            [$record->earlier, $record->recent] = [$record->recent, []];
            $record->save();
        }
    }
}
