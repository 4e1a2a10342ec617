<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\View;

use IndexerCoordinator\Cron\Changelog\ViewQueue;
use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Shop\PassReport;
use IndexerCoordinator\Cron\Shop\Shop;
use IndexerCoordinator\Cron\Slice\RunState;
use Throwable;

/**
 * Sets aside the views that fail, wait for locks or kill PHP, and decides when they are tried again and when they fail
 * the run. The node decides what counts as a death (PassDeath.java), so a stopped run is held against no view.
 */
final class Postponements
{
    private const DEATHS = 'deaths';

    /** A view that lock waits have postponed for this many seconds fails the run. */
    private const MAX_LOCK_WAIT = 600;

    /** A view that still fails this many seconds after it was postponed fails the run. A restart takes less. */
    private const MAX_FAILURE = 60;

    private const MAX_ERROR_BYTES = 500;

    /** @var array<string, bool> by view that has killed PHP since its last success, whether it skips a run */
    private array $deaths;

    public function __construct(
        private Shop $shop,
        private Views $views,
        private RunState $state,
        private LockedViews $locked
    ) {
        $this->deaths = $shop->database->flag(self::DEATHS);
    }

    public function beginRun(): void
    {
        $this->state->blocked = array_keys($this->all());
        $this->state->excluded = array_values(array_intersect(array_keys($this->deaths, true), $this->state->blocked));
    }

    public function beginMinute(): void
    {
        $this->state->blocked = [];
    }

    public function endScheduledRun(): void
    {
        $this->saveDeaths(array_fill_keys(array_keys($this->deaths), false));
    }

    /** @return array<string, ViewQueue> the postponed views */
    public function all(): array
    {
        return array_filter($this->views->queues, fn (ViewQueue $queue): bool => isset($queue->record->postponedSince));
    }

    /** @return array<string, ViewQueue> all views, except the postponed ones that have had their attempts */
    public function unblocked(): array
    {
        return array_diff_key($this->views->queues, array_flip([...$this->state->blocked, ...$this->state->excluded]));
    }

    /** @param bool $hasWaited whether it has only waited for other views, which shows no recovery */
    public function afterSuccess(ViewQueue $queue, bool $hasWaited): void
    {
        if ($hasWaited && $queue->record->lastingError !== null) {
            $this->state->blocked[] = $queue->id;
        } else {
            $queue->record->postponedSince = null;
            $queue->record->lastingError = null;
        }
        $queue->record->save();
        if (!$hasWaited) {
            $this->forgetDeath($queue->id);
        }
    }

    public function afterLockWait(ViewQueue $queue): void
    {
        $this->postpone($queue, 'another transaction holds a lock');
    }

    public function afterHeldLock(ViewQueue $queue): void
    {
        $this->postpone($queue, 'another process holds its application lock');
    }

    public function afterFinalAttempt(ViewQueue $queue, Throwable $error): void
    {
        if ($this->seconds($queue) >= self::MAX_FAILURE) {
            $queue->record->lastingError = Shop::printable(Shop::describe($error), self::MAX_ERROR_BYTES);
            $this->forgetDeath($queue->id);
        }
        $this->postpone($queue, 'it has failed');
    }

    /**
     * The first death may be an accident, so only the second postpones the view.
     *
     * @param bool $hasEndedRun whether the node could not continue that run. The view then skips a scheduled run,
     *     because otherwise none would ever reach its end.
     */
    public function afterDeath(ViewQueue $queue, string $error, bool $hasEndedRun): void
    {
        $isRepeated = isset($this->deaths[$queue->id]);
        $this->saveDeaths([$queue->id => $isRepeated && $hasEndedRun] + $this->deaths);
        if ($isRepeated) {
            $this->state->excluded[] = $queue->id;
            $queue->record->lastingError = Shop::printable($error, self::MAX_ERROR_BYTES);
            $this->postpone($queue, 'it has killed PHP again');
        }
    }

    /** Prints the overdue views, and returns whether there are any. */
    public function reportOverdue(PassReport $report): bool
    {
        $isAnyOverdue = false;
        foreach ($this->all() as $id => $queue) {
            $minutes = intdiv($this->seconds($queue), 60);
            $error = $queue->record->lastingError;
            if ($error !== null) {
                $isAnyOverdue = true;
                echo "$id: error: not updated for $minutes min: $error\n";
                if (isset($this->deaths[$id])) {
                    $report->markFatal($id, $error);
                }
            } elseif ($this->seconds($queue) >= self::MAX_LOCK_WAIT) {
                $isAnyOverdue = true;
                echo "$id: error: postponed by lock waits for $minutes minutes; {$this->lockAdvice($id)}\n";
            }
        }
        return $isAnyOverdue;
    }

    private function lockAdvice(string $view): string
    {
        if ($this->locked->has($view)) {
            return 'another process holds its application lock (see indexer-coordinator status)';
        }
        return 'look for a long transaction in information_schema.INNODB_TRX';
    }

    private function postpone(ViewQueue $queue, string $reason): void
    {
        $this->state->blocked[] = $queue->id;
        $this->state->due->waive($queue->id);
        $queue->record->postponedSince ??= $this->shop->now();
        $queue->record->save();
        echo "$queue->id: postponed to the next scheduled run, because $reason\n";
    }

    private function seconds(ViewQueue $queue): int
    {
        $now = $this->shop->now();
        return $now - ($queue->record->postponedSince ?? $now);
    }

    private function forgetDeath(string $view): void
    {
        $this->saveDeaths(array_diff_key($this->deaths, [$view => true]));
    }

    /** @param array<string, bool> $deaths */
    private function saveDeaths(array $deaths): void
    {
        if ($deaths !== $this->deaths) {
            $this->shop->database->setFlag(self::DEATHS, $deaths);
            $this->deaths = $deaths;
        }
    }
}
