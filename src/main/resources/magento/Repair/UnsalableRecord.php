<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use IndexerCoordinator\Cron\Catalog\IdSet;
use IndexerCoordinator\Cron\Shop\Database;
use RuntimeException;

/** The stored state of SalableAgain. Only index_cron writes it, so there is one writer at a time. */
final class UnsalableRecord
{
    private const FLAG = 'unsalable';
    private const UNSALABLE = 'unsalable';
    private const WATCHED = 'watched';
    private const BUNDLES = 'bundles';
    private const UNCONFIRMED = 'unconfirmed';
    private const KINDS = [self::UNSALABLE, self::WATCHED, self::BUNDLES, self::UNCONFIRMED];

    /** @var array<int, list<int>>|null by stock, its websites at the last scheduled run */
    public ?array $websites;
    /** Identifies the last rebuilds of the stock indexes that have been compared. */
    public ?string $rebuilds;

    /** @var array<string, mixed> */
    private array $stored;
    private IdSetRows $rows;
    /** @var array<string, IdSet> by kind and stock, such as "watched 2" */
    private array $sets;

    public function __construct(private Database $database)
    {
        $this->stored = $database->flag(self::FLAG);
        $this->websites = $this->stored['websites'] ?? null;
        $this->rebuilds = $this->stored['rebuilds'] ?? null;
        $this->rows = new IdSetRows($database, self::FLAG . '_');
        $this->sets = $this->rows->sets();
    }

    /** The products that were not salable when they were last read. */
    public function unsalable(int $stock): IdSet
    {
        return $this->get(self::UNSALABLE, $stock);
    }

    /** Those of them that the next scheduled run checks. */
    public function watched(int $stock): IdSet
    {
        return $this->get(self::WATCHED, $stock);
    }

    /** The unsalable bundles that the scan has had indexed again. */
    public function checkedBundles(int $stock): IdSet
    {
        return $this->get(self::BUNDLES, $stock);
    }

    public function setCheckedBundles(int $stock, IdSet $bundles): void
    {
        $this->addUnwatched($stock, $bundles);
        $this->put(self::BUNDLES, $stock, $bundles);
    }

    /** The products that a rule update has found unsalable, while the stock index marked them as salable. */
    public function unconfirmed(int $stock): IdSet
    {
        return $this->get(self::UNCONFIRMED, $stock);
    }

    public function setUnconfirmed(int $stock, IdSet $products): void
    {
        $this->put(self::UNCONFIRMED, $stock, $products);
    }

    /** Adds unsalable products, and watches them. */
    public function add(int $stock, IdSet $products): void
    {
        $this->watchOnly($stock, $this->watched($stock)->with($products));
    }

    public function addUnwatched(int $stock, IdSet $products): void
    {
        $this->put(self::UNSALABLE, $stock, $this->unsalable($stock)->with($products));
    }

    /** Like add(), but stops watching all other products. */
    public function watchOnly(int $stock, IdSet $products): void
    {
        $this->addUnwatched($stock, $products);
        $this->put(self::WATCHED, $stock, $products);
    }

    public function forget(int $stock, IdSet $products): void
    {
        foreach (self::KINDS as $kind) {
            $this->put($kind, $stock, $this->get($kind, $stock)->without($products));
        }
    }

    /** @param array<int, list<int>> $websites by stock. The products of other stocks are forgotten. */
    public function assign(array $websites): void
    {
        $this->websites = $websites;
        $kept = [];
        foreach (array_keys($websites) as $stock) {
            foreach (self::KINDS as $kind) {
                $kept[self::key($kind, $stock)] = $this->get($kind, $stock);
            }
        }
        $this->sets = $kept;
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
        // The products come first, so that the comparison after a rebuild is repeated if the run is killed.
        if (!$this->rows->save($this->sets)) {
            $record['overflow'] = true;
        }
        if ($record != $this->stored) {
            $this->database->setFlag(self::FLAG, $record);
            $this->stored = $record;
        }
        $this->requireComplete();
    }

    private function get(string $kind, int $stock): IdSet
    {
        return $this->sets[self::key($kind, $stock)] ?? new IdSet([]);
    }

    private function put(string $kind, int $stock, IdSet $products): void
    {
        $this->sets[self::key($kind, $stock)] = $products;
    }

    private static function key(string $kind, int $stock): string
    {
        return "$kind $stock";
    }
}
