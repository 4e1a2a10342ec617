<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

use Closure;

/**
 * Repairs products whose saving process may not have finished: at once, and again in the next two scheduled runs,
 * which spans at least a minute. Its flag holds the products from since (ids) and before (earlier) the last such run.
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
            $stored = $this->database->flag($this->flag);
            $stored['ids'] = Ids::distinct([...$stored['ids'] ?? [], ...$products]);
            $this->database->setFlag($this->flag, $stored);
            array_map($this->repair, array_chunk($products, self::BATCH));
        }
    }

    public function repeat(): void
    {
        $stored = $this->database->flag($this->flag);
        $recent = $stored['ids'] ?? [];
        if ($products = Ids::distinct([...$recent, ...$stored['earlier'] ?? []])) {
            array_map($this->repair, array_chunk($products, self::BATCH));
            $this->database->setFlag($this->flag, $recent ? ['earlier' => $recent] : []);
        }
    }
}
