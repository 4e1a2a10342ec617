<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Slice;

use IndexerCoordinator\Cron\Changelog\ViewQueue;

/**
 * The changelog version up to which a run must index each view. The run is complete when no view has a row up to its
 * due version, so changes that keep arriving cannot prolong it.
 */
final class DueVersions
{
    /** @var array<string, int> by view */
    private array $versions = [];

    public function isEmpty(): bool
    {
        return $this->versions === [];
    }

    public function has(string $view): bool
    {
        return isset($this->versions[$view]);
    }

    /** Returns 0 if the run does not wait for the view. */
    public function of(string $view): int
    {
        return $this->versions[$view] ?? 0;
    }

    public function hasDueRows(ViewQueue $queue): bool
    {
        return $queue->log->entities($queue->reloadVersion(), $this->of($queue->id), limit: 1) !== [];
    }

    /** Makes the rows up to this version due. A due version never falls. */
    public function raise(string $view, int $version): void
    {
        $this->versions[$view] = max($this->of($view), $version);
    }

    /** Stops waiting for a view. Its rows stay pending for a later run. */
    public function waive(string $view): void
    {
        unset($this->versions[$view]);
    }

    /** Lets the next pass make all pending rows due. */
    public function reset(): void
    {
        $this->versions = [];
    }
}
