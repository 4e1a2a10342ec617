<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Slice;

use IndexerCoordinator\Cron\Shop\Shop;

/** Reports each slice in the run's output, and stores what remains for the nodes (SliceProgress.java). */
final class SliceProgress
{
    private const FLAG = 'progress';
    /** Lets the node stop the run for a deployment before the next slice begins. */
    private const PAUSE_MICROSECONDS = 100000;

    public int $slices = 0;
    /** @var array<string, float> by view, the seconds per entity */
    private array $pace = [];

    public function __construct(private Shop $shop)
    {
    }

    /**
     * @param array<string, int> $indexed by view, the entities in this slice
     * @param array<string, int> $remaining by view; empty after the run's last slice
     * @param bool $showsSpeed whether the slice was large enough for that
     */
    public function report(array $indexed, float $seconds, array $remaining, bool $showsSpeed): void
    {
        $line = sprintf('slice %d: %d indexed in %.1f s', ++$this->slices, max([0, ...$indexed]), $seconds);
        foreach ($showsSpeed ? array_filter($indexed) : [] as $view => $count) {
            $this->pace[$view] = $seconds / $count;
        }
        $views = $counts = [];
        foreach ($remaining as $view => $count) {
            $estimate = isset($this->pace[$view]) ? (int) ceil($count * $this->pace[$view]) : null;
            $views[$view] = ['remaining' => $count, 'seconds' => $estimate];
            $counts[] = "$view $count";
        }
        $record = ['time' => $this->shop->now(), 'views' => $views];
        $this->shop->database->setFlag(self::FLAG, $views ? $record : []);
        // The node reads this line (ViewTracker.java).
        echo $line, $counts ? '; remaining: ' . implode(', ', $counts) : '', "\n";
        usleep($counts ? self::PAUSE_MICROSECONDS : 0);
    }
}
