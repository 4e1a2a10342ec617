<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use IndexerCoordinator\Cron\Catalog\IdSet;
use IndexerCoordinator\Cron\Shop\Database;

/**
 * Stores named sets of ids in several flag rows, so that a small change writes little to the binary log. One row has
 * an id's membership in all sets, so a save that is killed halfway leaves each id in either its old or its new state.
 * The rows must have only one writer.
 */
final class IdSetRows
{
    /** Blocks are dealt out to a fixed number of rows, because the flag table has no index on its codes. */
    private const ROWS = 256;
    /** Keeps a row within the 64 KB of a TEXT column. */
    private const MAX_BLOCKS_PER_ROW = 2000;

    /** @var array<int, array<string, array<int, int>>> by row and set, the stored blocks */
    private array $stored;

    /** @param string $prefix followed by the number of each row */
    public function __construct(private Database $database, private string $prefix)
    {
        $this->stored = $database->flagsStartingWith($prefix);
    }

    /** @return array<string, IdSet> */
    public function sets(): array
    {
        $sets = [];
        foreach ($this->stored as $row) {
            foreach ($row as $name => $blocks) {
                $sets[$name] ??= [];
                $sets[$name] += $blocks;
            }
        }
        return array_map(fn (array $blocks): IdSet => new IdSet($blocks), $sets);
    }

    /**
     * Replaces all sets, and writes only the rows that differ.
     *
     * @param array<string, IdSet> $sets
     * @return bool false if the sets are too large, in which case nothing is written
     */
    public function save(array $sets): bool
    {
        $rows = array_fill(0, self::ROWS, []);
        foreach ($sets as $name => $set) {
            foreach ($set->blocks as $block => $bits) {
                $rows[$block % self::ROWS][$name][$block] = $bits;
            }
        }
        foreach ($rows as $row) {
            if (array_sum(array_map('count', $row)) > self::MAX_BLOCKS_PER_ROW) {
                return false;
            }
        }
        foreach ($rows as $number => $row) {
            // Unlike !==, this ignores the order of the keys.
            if ($row != ($this->stored[$number] ?? [])) {
                $this->database->setFlag($this->prefix . $number, $row);
                $this->stored[$number] = $row;
            }
        }
        return true;
    }
}
