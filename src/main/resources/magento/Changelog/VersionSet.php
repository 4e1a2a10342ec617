<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Changelog;

use Generator;

/** Changelog versions in ascending order. Evenly spaced versions take one range, whatever their distance. */
final class VersionSet
{
    /** @param list<array{int, int, int}> $ranges the first version, the last version and the step of each range */
    public function __construct(private array $ranges = [])
    {
    }

    /** @param int $version higher than all versions in the set */
    public function append(int $version): void
    {
        $index = array_key_last($this->ranges);
        [$first, $last, $step] = $index === null ? [0, 0, 0] : $this->ranges[$index];
        if ($index !== null && ($first === $last || $version - $last === $step)) {
            $this->ranges[$index] = [$first, $version, $version - $last];
        } else {
            $this->ranges[] = [$version, $version, 1];
        }
    }

    /** @return list<array{int, int, int}> */
    public function ranges(): array
    {
        return $this->ranges;
    }

    public function count(): int
    {
        $size = fn (array $range): int => intdiv($range[1] - $range[0], $range[2]) + 1;
        return array_sum(array_map($size, $this->ranges));
    }

    public function contains(int $version): bool
    {
        foreach ($this->ranges as [$first, $last, $step]) {
            if ($version >= $first && $version <= $last) {
                return ($version - $first) % $step === 0;
            }
        }
        return false;
    }

    /** @return Generator<list<int>> the versions below the limit, in batches */
    public function batchesBelow(int $limit, int $size): Generator
    {
        $batch = [];
        foreach ($this->ranges as [$first, $last, $step]) {
            for ($version = $first; $version <= $last && $version < $limit; $version += $step) {
                $batch[] = $version;
                if (count($batch) === $size) {
                    yield $batch;
                    $batch = [];
                }
            }
        }
        if ($batch) {
            yield $batch;
        }
    }
}
