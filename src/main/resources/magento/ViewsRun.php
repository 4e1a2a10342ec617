<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

use Magento\Framework\Mview\ViewInterface;
use Throwable;

/** One run of index_cron. It updates one view at a time, so that a failure or a lock wait affects only that view. */
final class ViewsRun
{
    /** A view that lock waits have postponed for this many seconds fails the run. */
    private const MAX_POSTPONEMENT = 600;

    /** @var array<string, ViewQueue> */
    private array $queues;
    private PurgeJournal $journal;
    private ViewUpdater $updater;
    private LockWaits $waits;
    /** @var array<string, true> the views whose lock wait timed out in this run */
    private array $blocked = [];

    /** @param bool $scheduled false for the frequent runs that magento.watch triggers */
    public function __construct(private Shop $shop, BacklogLimits $limits, private bool $scheduled)
    {
        $this->waits = new LockWaits($shop);
        CompleteBatches::install($shop);
        $this->queues = array_map(
            fn (ViewInterface $view): ViewQueue => new ViewQueue($shop->database, $view),
            SelectedViews::install($shop)
        );
        $this->journal = new PurgeJournal($shop, new CachePurger($shop), $scheduled);
        $this->updater = new ViewUpdater($shop, $this->queues, $this->journal, $limits);
    }

    /** Returns whether the run succeeded. */
    public function run(): bool
    {
        $this->journal->recover($this->queues);
        $postponed = $this->postponed();
        $failed = $this->updateWithRetries(array_diff_key($this->queues, $postponed));
        if ($this->scheduled && $postponed) {
            // Postponed views come last, so that no other view waits for them. Their dependents may follow again.
            $this->journal->purgeEarly();
            $failed = [...$failed, ...$this->updateWithRetries(array_diff_key($this->queues, array_flip($failed)))];
        }
        $this->journal->close();
        $this->updater->callJobAtLeastOnce();
        if ($this->scheduled) {
            // Called for its plugins only. With a view, it would delete late rows along with the processed ones.
            SelectedViews::select([]);
            $this->shop->runJob(Shop::CLEAN_CHANGELOGS, time());
        }
        return !$this->reportOverdue() && !$failed;
    }

    /** @return array<string, ViewQueue> */
    private function postponed(): array
    {
        return array_filter($this->queues, fn (ViewQueue $queue): bool => $queue->record->postponedSince !== null);
    }

    /**
     * @param array<string, ViewQueue> $queues
     * @return list<string> the views that failed in every attempt
     */
    private function updateWithRetries(array $queues): array
    {
        $delays = $this->scheduled ? [1, 1] : [0];
        while (true) {
            $failed = [];
            foreach (array_diff_key($queues, $this->blocked) as $id => $queue) {
                if (!$this->attempt($queue, isLast: !$delays)) {
                    $failed[] = $id;
                }
            }
            if (!$failed || !$delays) {
                return $failed;
            }
            sleep(array_shift($delays));
        }
    }

    /** Returns false if the view failed. */
    private function attempt(ViewQueue $queue, bool $isLast): bool
    {
        $record = $queue->record;
        try {
            $this->waits->limit($record->postponedSince, fn () => $this->updater->update($queue));
            $record->postponedSince = null;
            $record->save();
            return true;
        } catch (Throwable $error) {
            $postpone = $this->waits->isTimeout($error) || ($isLast && $this->waits->isDeadlock($error));
            $record->postponedSince = $postpone ? $record->postponedSince ?? $this->shop->now() : null;
            $record->save();
            if ($postpone) {
                $this->blocked[$queue->id] = true;
                echo "$queue->id: postponed to the next scheduled run, because another transaction holds a lock\n";
            } else {
                $this->shop->report($queue->id, $error);
            }
            return $postpone;
        }
    }

    /** Returns whether a view is overdue. Frequent runs fail too, or each of them would resolve the problem. */
    private function reportOverdue(): bool
    {
        $overdue = false;
        foreach ($this->postponed() as $id => $queue) {
            $seconds = $this->shop->now() - $queue->record->postponedSince;
            if ($seconds >= self::MAX_POSTPONEMENT) {
                $overdue = true;
                printf(
                    "%s: error: postponed by lock waits for %d minutes; look for a long transaction in %s\n",
                    $id,
                    intdiv($seconds, 60),
                    'information_schema.INNODB_TRX'
                );
            }
        }
        return $overdue;
    }
}
