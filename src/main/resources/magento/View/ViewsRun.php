<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\View;

use IndexerCoordinator\Cron\Changelog\ChangelogWalk;
use IndexerCoordinator\Cron\Changelog\CompleteBatches;
use IndexerCoordinator\Cron\Changelog\ViewQueue;
use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Purge\PurgeJournal;
use IndexerCoordinator\Cron\Rebuild\LeftoverRuleTables;
use IndexerCoordinator\Cron\Repair\UnloggedChanges;
use IndexerCoordinator\Cron\Search\RejectedProducts;
use IndexerCoordinator\Cron\Shop\Shop;
use IndexerCoordinator\Cron\Slice\Slices;
use Throwable;

/** One run of index_cron. It updates one view at a time, so that a failure or a lock wait affects only that view. */
final class ViewsRun
{
    /** A view that lock waits have postponed for this many seconds fails the run. */
    private const MAX_POSTPONEMENT = 600;

    /** A view that still fails this many seconds after it was postponed fails the run. A restart takes less. */
    private const MAX_FAILURE = 60;

    private const MAX_ERROR_BYTES = 500;

    /** Seconds after which a run with a backlog does the work of the scheduled run that it keeps out. */
    private const SCHEDULE_INTERVAL = 60;

    /** @var array<string, ViewQueue> */
    private array $queues;
    private Views $views;
    private ViewDependencies $dependencies;
    private Slices $slices;
    private PurgeJournal $journal;
    private ViewUpdater $updater;
    private LockWaits $waits;
    /** @var array<string, true> the views that were postponed in this run */
    private array $blocked = [];

    /** @param bool $scheduled false for the frequent runs that magento.watch triggers */
    public function __construct(private Shop $shop, BacklogLimits $limits, private bool $scheduled)
    {
        $this->waits = new LockWaits($shop);
        CompleteBatches::install($shop);
        ChangelogWalk::install($shop);
        $this->views = new Views($shop, SelectedViews::install($shop));
        $this->dependencies = new ViewDependencies($shop, $this->views);
        $this->queues = $this->views->queues;
        $this->slices = new Slices($shop, $this->queues, $this->views);
        $this->journal = new PurgeJournal($shop, $this->queues, $this->slices, $scheduled);
        $this->updater = new ViewUpdater(
            $shop,
            $this->queues,
            $this->dependencies,
            $this->slices,
            $this->journal,
            $limits
        );
    }

    /** Returns whether the run succeeded. */
    public function run(): bool
    {
        $this->journal->recover($this->dependencies->interrupted(...));
        [$queued, $isScheduled, $scheduledAt] = [true, $this->scheduled, $this->shop->now()];
        do {
            if ($isScheduled) {
                $scheduledAt = $this->shop->now();
                $this->blocked = [];
                $this->waits->forgetTimeout();
                $queued = (new UnloggedChanges($this->shop, $this->views))->queue();
            }
            $this->slices->begin();
            $this->updateViews(withPostponed: $isScheduled);
            $isScheduled = $this->shop->now() - $scheduledAt >= self::SCHEDULE_INTERVAL;
        } while ($this->slices->end($this->journal->endSlice(...)));
        $this->journal->close();
        $this->updater->callJobAtLeastOnce();
        $cleaned = !$this->scheduled || $this->cleanUp();
        return !$this->reportOverdue() && $queued && $cleaned;
    }

    private function updateViews(bool $withPostponed): void
    {
        $postponed = $this->postponed();
        $this->updateWithRetries(array_diff_key($this->queues, $postponed));
        if ($withPostponed && $postponed) {
            // Postponed views come last, so that no other view waits for them. Their dependents may follow again.
            $this->journal->purgeEarly();
            $this->updateWithRetries($this->queues);
        }
    }

    /** The work that only scheduled runs do after the views. Returns whether it succeeded. */
    private function cleanUp(): bool
    {
        // Called for its plugins only. With a view, it would delete late rows along with the processed ones.
        SelectedViews::select([]);
        $this->shop->runJob(Shop::CLEAN_CHANGELOGS, time());
        (new RejectedProducts($this->shop))->review();
        (new LeftoverRuleTables($this->shop))->drop();
        try {
            $this->waits->limit(null, fn () => RuleGroupRefill::performIfDue($this->shop));
        } catch (Throwable $error) {
            // The refill stays due, and a lock conflict passes by itself.
            if (!$this->waits->isTimeout($error) && !$this->waits->isDeadlock($error)) {
                $this->shop->report('rule groups', $error);
                return false;
            }
            echo "rule groups: postponed to the next scheduled run, because another transaction holds a lock\n";
        }
        return true;
    }

    /** @return array<string, ViewQueue> */
    private function postponed(): array
    {
        return array_filter($this->queues, fn (ViewQueue $queue): bool => $queue->record->postponedSince !== null);
    }

    /** @param array<string, ViewQueue> $queues */
    private function updateWithRetries(array $queues): void
    {
        $delays = $this->scheduled ? [1, 1] : [0];
        while (true) {
            $retry = false;
            foreach (array_diff_key($queues, $this->blocked) as $queue) {
                $retry = !$this->attempt($queue, isLast: !$delays) || $retry;
            }
            if (!$retry) {
                return;
            }
            sleep(array_shift($delays));
        }
    }

    /** Returns false if the view must be tried again in this run. */
    private function attempt(ViewQueue $queue, bool $isLast): bool
    {
        $record = $queue->record;
        try {
            $this->waits->limit($record->postponedSince, fn () => $this->updater->update($queue));
            $record->postponedSince = $record->lastingError = null;
            $record->save();
            return true;
        } catch (Throwable $error) {
            $locked = $this->waits->isTimeout($error) || ($isLast && $this->waits->isDeadlock($error));
            if (!$locked) {
                $this->shop->report($queue->id, $error);
            }
            if ($locked || $isLast) {
                $this->postpone($queue, $locked ? null : $error);
            }
            $record->save();
            return $locked || $isLast;
        }
    }

    /** @param Throwable|null $error null for a lock wait */
    private function postpone(ViewQueue $queue, ?Throwable $error): void
    {
        $this->blocked[$queue->id] = true;
        $since = $queue->record->postponedSince ??= $this->shop->now();
        if ($error !== null && $this->shop->now() - $since >= self::MAX_FAILURE) {
            $queue->record->lastingError = Shop::printable(Shop::describe($error), self::MAX_ERROR_BYTES);
        }
        $reason = $error === null ? 'another transaction holds a lock' : 'it has failed';
        echo "$queue->id: postponed to the next scheduled run, because $reason\n";
    }

    /** Returns whether a view is overdue. Frequent runs fail too, or each of them would resolve the problem. */
    private function reportOverdue(): bool
    {
        $overdue = false;
        foreach ($this->postponed() as $id => $queue) {
            $seconds = $this->shop->now() - $queue->record->postponedSince;
            $minutes = intdiv($seconds, 60);
            if ($queue->record->lastingError !== null) {
                $overdue = true;
                echo "$id: error: not updated for $minutes min: {$queue->record->lastingError}\n";
            } elseif ($seconds >= self::MAX_POSTPONEMENT) {
                $overdue = true;
                echo "$id: error: postponed by lock waits for $minutes minutes;"
                    . " look for a long transaction in information_schema.INNODB_TRX\n";
            }
        }
        return $overdue;
    }
}
