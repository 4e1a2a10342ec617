<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use Closure;
use IndexerCoordinator\Cron\Catalog\Ids;
use IndexerCoordinator\Cron\Shop\Database;

/**
 * Repairs products whose saving process may not have finished: at once, and again in the next two scheduled runs,
 * which spans at least a minute.
 */
final class RepeatedRepair
{
    private const BATCH = 1000;

    /** @param Closure(list<int>): void $repair */
    public function __construct(private Database $database, private string $flag, private Closure $repair)
    {
    }

    /** @param list<int> $products */
    public function start(array $products): void
    {
        if ($products) {
            $record = new RepairRecord($this->database, $this->flag);
            $record->recent = Ids::distinct([...$record->recent, ...$products]);
            $record->save();
            array_map($this->repair, array_chunk($products, self::BATCH));
        }
    }

    public function repeat(): void
    {
        $record = new RepairRecord($this->database, $this->flag);
        if ($products = Ids::distinct([...$record->recent, ...$record->earlier])) {
            array_map($this->repair, array_chunk($products, self::BATCH));
            [$record->earlier, $record->recent] = [$record->recent, []];
            $record->save();
        }
    }
}
