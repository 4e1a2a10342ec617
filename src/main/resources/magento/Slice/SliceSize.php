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

    private int $size = self::FIRST;
    private bool $hasDoubled = false;
    private int $lastEntities = 0;
    private float $lastSeconds = 0.0;
    /** @var array{float, float} the last two samples of a pass's fixed seconds, as derived from two slices */
    private array $derivedCosts = [0.0, 0.0];
    /** @var array{float, float} the same, as measured */
    private array $measuredCosts = [0.0, 0.0];

    public function current(): int
    {
        return $this->size;
    }

    /** A postponed view may fail again, or overtake its sources, so its pass takes no enlarged slice. */
    public function usual(PassPlan $pass): int
    {
        if ($pass->isForPostponedViews()) {
            return min($this->size, self::FIRST);
        }
        return $this->size;
    }

    /** Returns the slice's size. If no small slices show Magento's own fixed cost, one of twice the size does. */
    public function beginLargeSlice(PassPlan $pass, int $earlierSlices): int
    {
        $needsSample = !$this->hasDoubled && !$this->derivedCosts[0] && $earlierSlices >= 2;
        $canDouble = $this->size < 2 * self::FIRST && $this->lastEntities > self::SMALL;
        if ($needsSample && $canDouble && !$pass->isForPostponedViews()) {
            $this->hasDoubled = true;
            return 2 * $this->size;
        }
        return $this->usual($pass);
    }

    /** Derives the fixed cost from two consecutive slices of different sizes. A small slice counts only once. */
    public function observe(int $entities, float $seconds): void
    {
        $isSmaller = $this->lastEntities > 1.5 * $entities;
        $isLarger = $this->lastEntities > self::SMALL && $entities > 1.5 * $this->lastEntities;
        if ($isSmaller || $isLarger) {
            $perEntity = max(0, ($this->lastSeconds - $seconds) / ($this->lastEntities - $entities));
            $this->derivedCosts = [$this->derivedCosts[1], $seconds - $entities * $perEntity];
        }
        $this->lastEntities = $entities;
        $this->lastSeconds = $seconds;
    }

    /** @param float $measuredCost the part of the slice's seconds that is known to be fixed */
    public function adapt(float $seconds, float $measuredCost, int $earlierSlices): void
    {
        $this->measuredCosts = [$this->measuredCosts[1], $measuredCost];
        $size = min(self::MAX, $this->growth($seconds, $measuredCost) * $this->size);
        if ($earlierSlices > 0) {
            $quickSize = min(self::QUICK_MAX, $this->size * self::QUICK_SECONDS / $seconds);
            $size = max($size, $quickSize);
        }
        $this->size = (int) max(self::MIN, $size);
    }

    private function growth(float $seconds, float $measuredCost): float
    {
        // One slow start or lock wait must not enlarge all later slices.
        $lastingCost = min($seconds, max(min($this->measuredCosts), min($this->derivedCosts)));
        $factorFor = fn (float $fixed): float => fdiv(self::WORK_PER_COST * $fixed, $seconds - $fixed);
        if (3 * $lastingCost > $seconds) {
            return min(self::MAX_GROWTH, $factorFor($lastingCost));
        }
        if ($seconds > self::MAX_SECONDS) {
            return min(1, max(0.5, $factorFor(max($lastingCost, $measuredCost))));
        }
        return 1;
    }
}
