<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

/** The work that was done while a function ran. The machine and the database server must be otherwise idle. */
final class Usage
{
    private const COUNTS = TestShop::WORK . '/counts';
    private const ROWS = 'Handler_read%';
    private const STATEMENTS = 'Questions';
    /** By a part of the action's class name. */
    private const VIEWS = [
        'RuleProductIndexer' => 'rule',
        'ProductRuleIndexer' => 'product rules',
        'Product\Price' => 'price',
        'Product\Eav' => 'attributes',
        'Product\Category' => 'product categories',
        'Category\Product' => 'categories',
        'CatalogInventory' => 'stock',
        'InventoryIndexer' => 'inventory',
        'CatalogSearch\Model\Indexer\Mview' => 'search',
    ];

    /** @var array<string, int> by view */
    public readonly array $entities;
    /** The scans of all rule rows. */
    public readonly int $scans;
    public readonly int $rows;
    public readonly int $statements;
    public readonly int $tags;
    public readonly int $requests;
    public readonly float $cpu;
    public readonly float $seconds;

    public function __construct(TestShop $shop, PurgeLog $purges, callable $work)
    {
        file_put_contents(self::COUNTS, '');
        [$started, $cpu] = [microtime(true), self::cpuSeconds()];
        [$rows, $statements] = [self::status($shop, self::ROWS), self::status($shop, self::STATEMENTS)];
        $work();
        $this->seconds = microtime(true) - $started;
        $this->cpu = self::cpuSeconds() - $cpu;
        $this->rows = self::status($shop, self::ROWS) - $rows;
        $this->statements = self::status($shop, self::STATEMENTS) - $statements;
        ['tags' => $this->tags, 'requests' => $this->requests] = $purges->count($started);
        $this->entities = array_filter(array_combine(self::VIEWS, array_map(self::sum(...), array_keys(self::VIEWS))));
        $this->scans = self::sum('ReindexRuleGroupWebsite');
    }

    /** The CPU time of the whole machine. */
    public static function cpuSeconds(): float
    {
        return array_sum(sscanf(file('/proc/stat')[0], 'cpu %d %d %d')) / 100.0;
    }

    /** @return array<string, int|float> by name */
    public function figures(): array
    {
        return ['seconds' => $this->seconds, 'CPU s' => $this->cpu, 'statements' => $this->statements];
    }

    public function __toString(): string
    {
        $views = array_map(fn (string $view): string => "$view {$this->entities[$view]}", array_keys($this->entities));
        return sprintf(
            '%.0f s, %.1f s of CPU, %d statements, %d rows examined, %d tags in %d requests, %d rule scans,'
                . ' %d entities%s',
            $this->seconds,
            $this->cpu,
            $this->statements,
            $this->rows,
            $this->tags,
            $this->requests,
            $this->scans,
            array_sum($this->entities),
            $views ? ' (' . implode(', ', $views) . ')' : ''
        );
    }

    private static function sum(string $class): int
    {
        preg_match_all('/' . preg_quote($class) . '\S* (\d+)/', file_get_contents(self::COUNTS), $counts);
        return array_sum($counts[1]);
    }

    private static function status(TestShop $shop, string $pattern): int
    {
        return array_sum(array_column($shop->sql("SHOW GLOBAL STATUS LIKE '$pattern'"), 'Value'));
    }
}
