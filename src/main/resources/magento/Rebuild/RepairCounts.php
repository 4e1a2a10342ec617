<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Rebuild;

/**
 * How many repairs in a row each cause has had. A repair passes its counts on to the repairs that follow from it, and
 * an ordinary rebuild starts with none.
 *
 * One command rebuilds each index once, so a foreign index that overlaps its own repair is rebuilt on a schedule.
 */
final class RepairCounts
{
    private const COLLISION = 'collision:';
    /** Two rebuilds of the same index can empty it. Ours erases the other's mark, so its end cannot be awaited. */
    private const MAX_FOR_COLLISION = 3;

    /** @param array<string, int> $byCause a cause is the id of a foreign index, or the result of collisionOn() */
    public function __construct(public readonly array $byCause)
    {
    }

    public static function collisionOn(string $id): string
    {
        return self::COLLISION . $id;
    }

    public function isExhausted(string $cause): bool
    {
        $limit = str_starts_with($cause, self::COLLISION) ? self::MAX_FOR_COLLISION : 1;
        return ($this->byCause[$cause] ?? 0) >= $limit;
    }

    /** @param array<string> $causes */
    public function plus(array $causes): self
    {
        $counts = $this->byCause;
        foreach (array_unique($causes) as $cause) {
            $counts[$cause] = ($counts[$cause] ?? 0) + 1;
        }
        return new self($counts);
    }
}
