<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Slice;

/** Chooses the number of products in a slice. Small slices let a new change wait less, but each has a fixed cost. */
final class SliceSize
{
    public const FIRST = 500;
    /** Up to this many new changes get a small slice of their own. */
    public const SMALL = 100;
    private const MIN = 20;
    private const MAX = 20000;
    private const MAX_GROWTH = 4;
    private const MAX_SECONDS = 30;
    /** Quicker slices grow up to this size, because they cost more than their short delay is worth. */
    private const QUICK_SECONDS = 7;
    private const QUICK_MAX = 2000;
    /** A new size aims at this much work for each second of fixed cost, which is safely under a third of the pass. */
    private const WORK_PER_COST = 2.5;

    /** A postponed view may fail again, or overtake its sources, so its pass takes no enlarged slice. */
    public static function usual(RunState $state): int
    {
        return $state->only === null ? $state->size : min($state->size, self::FIRST);
    }

    /** The size of a large slice. If no small slices show Magento's own fixed cost, one of twice the size does. */
    public static function next(RunState $state): int
    {
        $doubles = !$state->hasDoubled && !$state->derivedCosts[0] && $state->slices >= 2 && $state->only === null
            && $state->size < 2 * self::FIRST && $state->lastSlice[0] > self::SMALL;
        $state->hasDoubled = $state->hasDoubled || $doubles;
        return $doubles ? 2 * $state->size : self::usual($state);
    }

    /** Derives the fixed cost from two consecutive slices of different sizes. A small slice counts only once. */
    public static function observe(RunState $state, int $entities, float $seconds): void
    {
        [$before, $secondsBefore] = $state->lastSlice;
        if ($before > 1.5 * $entities || ($before > self::SMALL && $entities > 1.5 * $before)) {
            $cost = $seconds - $entities * max(0, ($secondsBefore - $seconds) / ($before - $entities));
            $state->derivedCosts = [$state->derivedCosts[1], $cost];
        }
        $state->lastSlice = [$entities, $seconds];
    }

    /** @param float $measuredCost the part of the slice's seconds that is known to be fixed */
    public static function adapt(RunState $state, float $seconds, float $measuredCost): void
    {
        $state->measuredCosts = [$state->measuredCosts[1], $measuredCost];
        // One slow start or lock wait must not enlarge all later slices.
        $lasting = min($seconds, max(min($state->measuredCosts), min($state->derivedCosts)));
        $factorFor = fn (float $fixed): float => fdiv(self::WORK_PER_COST * $fixed, $seconds - $fixed);
        $factor = match (true) {
            3 * $lasting > $seconds => min(self::MAX_GROWTH, $factorFor($lasting)),
            $seconds > self::MAX_SECONDS => min(1, max(0.5, $factorFor(max($lasting, $measuredCost)))),
            default => 1,
        };
        $quick = $state->slices > 0 ? min(self::QUICK_MAX, $state->size * self::QUICK_SECONDS / $seconds) : 0;
        $state->size = (int) max(self::MIN, $quick, min(self::MAX, $factor * $state->size));
    }
}
