<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Slice;

/** Chooses the number of products in a slice. Small slices let a new change wait less, but each has a fixed cost. */
final class SliceSize
{
    public const FIRST = 500;
    private const MIN = 20;
    private const MAX = 20000;
    private const MAX_GROWTH = 4;
    private const MAX_SECONDS = 30;
    /** A new size aims at this much work for each second of fixed cost, which is safely under a third of the pass. */
    private const WORK_PER_COST = 2.5;

    /** Magento's own fixed cost shows only in a slice that is much smaller than the one before. */
    public static function observe(RunState $state, int $entities, float $seconds): void
    {
        [$before, $secondsBefore] = $state->lastSlice;
        if ($before > 1.5 * $entities) {
            $cost = $seconds - $entities * max(0, $secondsBefore - $seconds) / ($before - $entities);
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
        $state->size = (int) max(self::MIN, min(self::MAX, $factor * $state->size));
    }
}
