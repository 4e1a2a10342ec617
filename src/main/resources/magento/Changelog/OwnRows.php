<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Changelog;

use IndexerCoordinator\Cron\Shop\Database;

/**
 * Remembers where we have queued many rows in a changelog, so that they do not hide the shop's changes before them.
 * An entry may be lost, or may include a row that the shop has written at the same moment.
 */
final class OwnRows
{
    /** Fewer rows delay no change by more than a slice. */
    private const MIN_ROWS = 100;
    /** By then, slices have taken the changes that an older range would hide. */
    private const MAX_RANGES = 10;

    /** @var list<array{int, int}> all ranges of this process */
    private array $written = [];
    private string $flag;

    public function __construct(private Database $database, string $changelog)
    {
        $this->flag = "own_rows_$changelog";
    }

    /** @param callable(): void $write appends that many rows */
    public function write(ChangelogTable $log, int $rows, callable $write): void
    {
        $before = $log->head();
        $write();
        $this->written[] = $range = [$before + 1, $log->head()];
        if ($rows >= self::MIN_ROWS) {
            $ranges = [...$this->database->flag($this->flag)['ranges'] ?? [], $range];
            $this->database->setFlag($this->flag, ['ranges' => array_slice($ranges, -self::MAX_RANGES)]);
        }
    }

    /** An SQL condition for all other rows. Small ranges, such as a late commit, usually count as the shop's. */
    public function exclusion(bool $withSmallRanges): string
    {
        $outside = fn (array $range): string => vsprintf('version_id NOT BETWEEN %d AND %d', $range);
        $ranges = [...$this->database->flag($this->flag)['ranges'] ?? [], ...($withSmallRanges ? $this->written : [])];
        return implode(' AND ', ['TRUE', ...array_map($outside, $ranges)]);
    }
}
