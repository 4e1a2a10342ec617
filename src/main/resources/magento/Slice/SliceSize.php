<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Slice;

/**
 * Chooses the number of products in a slice from the time that the earlier ones took. Small slices let a new change
 * wait less, but each slice has a fixed cost. The first two slices and every tenth are tiny, and measure that cost.
 */
final class SliceSize
{
    private const TINY = 20;
    private const MAX = 20000;
    private const MAX_GROWTH = 10;
    private const TINY_INTERVAL = 10;
    /** A new change waits for up to two slices. */
    private const SECONDS = 4.0;
    /** A slice takes at least this many times its fixed cost. */
    private const COST_FACTOR = 3;

    /** The size of the slices that are not tiny. */
    public int $usual = self::TINY * self::MAX_GROWTH;
    private int $number = 1;
    /** @var list<float> the seconds of the last two tiny slices. One of them may have waited for a lock. */
    private array $tiny = [];

    public function next(): int
    {
        return $this->isTiny() ? self::TINY : $this->usual;
    }

    public function isTiny(): bool
    {
        return $this->number <= 2 || $this->number % self::TINY_INTERVAL === 0;
    }

    /** @param float $seconds the time that the current slice has taken */
    public function adapt(float $seconds): void
    {
        if ($this->isTiny()) {
            $this->tiny = array_slice([...$this->tiny, $seconds], -2);
        } else {
            $fixed = min([...$this->tiny, 0.9 * $seconds]);
            $available = max(self::SECONDS, self::COST_FACTOR * $fixed) - $fixed;
            $factor = min(self::MAX_GROWTH, fdiv($available, $seconds - $fixed));
            $this->usual = (int) max(self::TINY, min(self::MAX, $factor * $this->usual));
        }
        $this->number++;
    }
}
