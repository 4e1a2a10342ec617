<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use IndexerCoordinator\Cron\Catalog\IdSet;
use IndexerCoordinator\Cron\Shop\Database;
use RuntimeException;

/** The stored state of SalableAgain. */
final class UnsalableRecord
{
    private const FLAG = 'unsalable';
    /** Keeps the record below 12 MB. A catalog without gaps in its ids needs one block for 63 products. */
    private const MAX_BLOCKS = 400000;

    /** @var array<int, list<int>>|null by stock, its websites at the last scheduled run */
    public ?array $websites;
    /** Identifies the last rebuilds of the stock indexes that have been compared. */
    public ?string $rebuilds;

    /** @var array<string, mixed> */
    private array $stored;
    /** @var array<int, array<int, int>> */
    private array $unsalable;
    /** @var array<int, array<int, int>> */
    private array $watched;

    public function __construct(private Database $database)
    {
        $this->stored = $database->flag(self::FLAG);
        $this->websites = $this->stored['websites'] ?? null;
        $this->rebuilds = $this->stored['rebuilds'] ?? null;
        $this->unsalable = $this->stored['unsalable'] ?? [];
        $this->watched = $this->stored['watched'] ?? [];
    }

    /** The products that were not salable when they were last read. */
    public function unsalable(int $stock): IdSet
    {
        return new IdSet($this->unsalable[$stock] ?? []);
    }

    /** Those of them that the next scheduled run checks. */
    public function watched(int $stock): IdSet
    {
        return new IdSet($this->watched[$stock] ?? []);
    }

    /** Adds unsalable products, and watches them. */
    public function add(int $stock, IdSet $products): void
    {
        $this->addUnwatched($stock, $products);
        $this->watched[$stock] = $this->watched($stock)->with($products)->blocks;
    }

    public function addUnwatched(int $stock, IdSet $products): void
    {
        $this->unsalable[$stock] = $this->unsalable($stock)->with($products)->blocks;
    }

    /** Like add(), but stops watching all other products. */
    public function watchOnly(int $stock, IdSet $products): void
    {
        unset($this->watched[$stock]);
        $this->add($stock, $products);
    }

    public function forget(int $stock, IdSet $products): void
    {
        $this->unsalable[$stock] = $this->unsalable($stock)->without($products)->blocks;
        $this->watched[$stock] = $this->watched($stock)->without($products)->blocks;
    }

    /** @param array<int, list<int>> $websites by stock. The products of other stocks are forgotten. */
    public function assign(array $websites): void
    {
        $this->websites = $websites;
        $this->unsalable = array_intersect_key($this->unsalable, $websites);
        $this->watched = array_intersect_key($this->watched, $websites);
    }

    /** Fails if the products did not fit into the record. Only the next rebuild causes a new attempt. */
    public function requireComplete(): void
    {
        if (isset($this->stored['overflow'])) {
            throw new RuntimeException(
                'Too many products are not salable to track them, so products that become salable can stay hidden.'
            );
        }
    }

    public function discardOverflow(): void
    {
        unset($this->stored['overflow']);
    }

    public function save(): void
    {
        $record = ['websites' => $this->websites, 'rebuilds' => $this->rebuilds];
        if (array_sum(array_map('count', [...$this->unsalable, ...$this->watched])) > self::MAX_BLOCKS) {
            $record['overflow'] = true;
        } else {
            $record['unsalable'] = array_filter($this->unsalable);
            $record['watched'] = array_filter($this->watched);
        }
        if ($record != $this->stored) {
            $this->database->setFlag(self::FLAG, $record);
            $this->stored = $record;
        }
        $this->requireComplete();
    }
}
