<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Slice;

use IndexerCoordinator\Cron\Changelog\ViewQueue;
use IndexerCoordinator\Cron\Shop\Shop;

/** Reports each slice in the run's output, and stores what remains for the nodes (SliceProgress.java). */
final class SliceProgress
{
    private const FLAG = 'progress';
    /** Counting a backlog reads all of it, so it is estimated for this many seconds. */
    private const COUNT_INTERVAL = 60;

    public function __construct(private Shop $shop, private RunState $state)
    {
    }

    /** @param array<string, int> $indexed by view, the entities in a large slice */
    public function advance(array $indexed, float $seconds): void
    {
        foreach (array_filter($indexed) as $view => $count) {
            $this->state->pace[$view] = round($seconds / $count, 5);
            $this->add($view, -$count);
        }
    }

    public function add(string $view, int $entities): void
    {
        if (isset($this->state->counts[$view])) {
            $this->state->counts[$view] += $entities;
        }
    }

    /** @param array<string, ViewQueue> $unfinished empty after the run's last slice */
    public function report(int $indexed, float $seconds, array $unfinished): void
    {
        $state = $this->state;
        if ($this->shop->now() - $state->countedAt >= self::COUNT_INTERVAL) {
            [$state->countedAt, $state->counts] = [$this->shop->now(), []];
        }
        $views = $counts = [];
        foreach (array_filter(array_map($this->remaining(...), $unfinished)) as $view => $count) {
            $estimate = isset($state->pace[$view]) ? (int) ceil($count * $state->pace[$view]) : null;
            $views[$view] = ['remaining' => $count, 'seconds' => $estimate];
            $counts[] = "$view $count";
        }
        $this->shop->database->setFlag(self::FLAG, $views ? ['time' => $this->shop->now(), 'views' => $views] : []);
        printf('slice %d: %d indexed in %.1f s', ++$state->slices, $indexed, $seconds);
        echo $counts ? '; remaining: ' . implode(', ', $counts) : '', "\n";
    }

    public function remaining(ViewQueue $queue): int
    {
        $version = $queue->reloadVersion();
        $atLeast = $queue->log->count($version, limit: SliceSize::FIRST);
        // Later rows are added with the next slice.
        $upTo = $this->state->heads[$queue->id] ?? PHP_INT_MAX;
        return $atLeast < SliceSize::FIRST
            ? $atLeast
            : max($atLeast, $this->state->counts[$queue->id] ??= $queue->log->count($version, $upTo));
    }
}
