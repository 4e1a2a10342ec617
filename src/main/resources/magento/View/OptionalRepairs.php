<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\View;

use IndexerCoordinator\Cron\Catalog\Ids;
use IndexerCoordinator\Cron\Changelog\RebuildCheckpoint;
use IndexerCoordinator\Cron\Repair\Repair;
use IndexerCoordinator\Cron\Repair\SalableAgain;
use IndexerCoordinator\Cron\Repair\StockRules;
use IndexerCoordinator\Cron\Shop\Shop;
use Throwable;

/**
 * Runs the repairs around a view's update, so that one that fails does not stop the view. Every run then fails until
 * the repair has succeeded for the products that it missed, or the indexes that it protects have been rebuilt.
 */
final class OptionalRepairs
{
    private const FLAG = 'skipped_repairs';
    /** By repair, its own row. A new repair needs one too, because a node fails on an entry that it does not know. */
    private const OWN_FLAGS = [
        SalableAgain::NAME => 'skipped_salable_again',
        StockRules::NAME => 'skipped_stock_rules',
    ];

    /** Keeps the record small, because each slice may write it. More products need a rebuild. */
    private const MAX_PRODUCTS = 20000;

    private const MAX_ERROR_BYTES = 200;

    /**
     * @var array<string, array{
     *     view: string, name: string, error: string, products: list<int>|null, indexers: array<string, string>
     * }> "indexers" has the stamp of each that is yet to be rebuilt
     */
    private array $skipped;

    public function __construct(private Shop $shop, private LockWaits $waits)
    {
        $this->skipped = array_merge(...array_map($shop->database->flag(...), self::flags()));
    }

    /**
     * A lock conflict passes by itself, so it is thrown, and the view is tried again.
     *
     * @param list<int>|null $products null if the repair cannot be made up for later
     * @return list<int> the repair's result
     */
    public function attempt(string $view, Repair $repair, ?array $products): array
    {
        try {
            return ($repair->work)($products ?? []) ?? [];
        } catch (Throwable $error) {
            $this->shop->database->rollBack();
            if ($this->waits->isConflict($error)) {
                throw $error;
            }
            $this->skip($view, $repair, $products, $error);
            return [];
        }
    }

    /** @param callable(string, string, list<int>): void $repeat receives the view, the repair's name and products */
    public function repeat(callable $repeat): void
    {
        foreach (array_filter($this->skipped, fn (array $entry): bool => isset($entry['products'])) as $key => $entry) {
            try {
                $repeat($entry['view'], $entry['name'], $entry['products']);
                $this->save(array_diff_key($this->skipped, [$key => true]));
                echo "$key: completed\n";
            } catch (Throwable $error) {
                $this->shop->database->rollBack();
                $this->shop->report($key, $error);
            }
        }
    }

    /** Prints the repairs that are still missing, and returns whether there are any. */
    public function report(): bool
    {
        $open = [];
        foreach ($this->skipped as $key => $entry) {
            if ($entry['indexers'] = $this->notRebuilt($entry['indexers'])) {
                $open[$key] = $entry;
                printf(
                    "%s: error: skipped repair; %srun: indexer-coordinator reindex %s (cause: %s)\n",
                    $key,
                    isset($entry['products']) ? 'if its retries keep failing, ' : '',
                    implode(' ', array_keys($entry['indexers'])),
                    $entry['error']
                );
            }
        }
        $this->save($open);
        return (bool) $open;
    }

    /** @param list<int>|null $products */
    private function skip(string $view, Repair $repair, ?array $products, Throwable $error): void
    {
        $key = "$repair->name of $view";
        $this->shop->report($key, $error);
        $earlier = ($this->skipped[$key] ?? ['products' => []])['products'];
        $all = isset($earlier, $products) ? Ids::distinct([...$earlier, ...$products]) : null;
        $indexers = array_intersect(array_keys($this->shop->indexers()), $repair->indexers);
        $this->save([...$this->skipped, $key => [
            'view' => $view,
            'name' => $repair->name,
            'error' => Shop::printable(Shop::describe($error), self::MAX_ERROR_BYTES),
            'products' => count($all ?? []) > self::MAX_PRODUCTS ? null : $all,
            'indexers' => array_combine($indexers, array_map($this->stamp(...), $indexers)),
        ]]);
    }

    /**
     * @param array<string, string> $stamps by indexer
     * @return array<string, string>
     */
    private function notRebuilt(array $stamps): array
    {
        $remaining = [];
        foreach (array_intersect_key($stamps, $this->shop->indexers()) as $id => $before) {
            $now = $this->stamp($id);
            if (str_starts_with($before, 'working/')) {
                // That rebuild began before the repair was skipped, so only the next one counts.
                $remaining[$id] = $now === $before || str_starts_with($now, 'valid/') ? $now : '';
            } elseif ($now === $before || !str_starts_with($now, 'valid/')) {
                $remaining[$id] = $before;
            }
        }
        return $remaining;
    }

    private function stamp(string $indexer): string
    {
        return RebuildCheckpoint::indexerStamp($this->shop->database, $indexer);
    }

    /** @param array<string, array<string, mixed>> $skipped */
    private function save(array $skipped): void
    {
        foreach (self::flags() as $flag) {
            $belongs = fn (array $entry): bool => (self::OWN_FLAGS[$entry['name']] ?? self::FLAG) === $flag;
            $entries = array_filter($skipped, $belongs);
            if ($entries !== array_filter($this->skipped, $belongs)) {
                $this->shop->database->setFlag($flag, $entries);
            }
        }
        $this->skipped = $skipped;
    }

    /** @return list<string> */
    private static function flags(): array
    {
        return [self::FLAG, ...array_values(self::OWN_FLAGS)];
    }
}
