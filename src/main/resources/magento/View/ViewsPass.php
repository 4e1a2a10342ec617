<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\View;

use IndexerCoordinator\Cron\Changelog\ChangelogWalk;
use IndexerCoordinator\Cron\Changelog\CompleteBatches;
use IndexerCoordinator\Cron\Changelog\ViewQueue;
use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Purge\JournaledUpdate;
use IndexerCoordinator\Cron\Purge\PredictedTags;
use IndexerCoordinator\Cron\Purge\PurgeJournal;
use IndexerCoordinator\Cron\Purge\RebuildPurges;
use IndexerCoordinator\Cron\Purge\SearchOutage;
use IndexerCoordinator\Cron\Rebuild\DueRepair;
use IndexerCoordinator\Cron\Rebuild\LeftoverRuleTables;
use IndexerCoordinator\Cron\Rebuild\OutdatedIndexes;
use IndexerCoordinator\Cron\Rebuild\PendingRebuilds;
use IndexerCoordinator\Cron\Repair\SalableAgain;
use IndexerCoordinator\Cron\Repair\UnloggedChanges;
use IndexerCoordinator\Cron\Repair\ViewRepairs;
use IndexerCoordinator\Cron\Search\RejectedProducts;
use IndexerCoordinator\Cron\Shop\Hooks;
use IndexerCoordinator\Cron\Shop\Pass;
use IndexerCoordinator\Cron\Shop\PassReport;
use IndexerCoordinator\Cron\Shop\Shop;
use IndexerCoordinator\Cron\Slice\ExtensionOrder;
use IndexerCoordinator\Cron\Slice\PassKind;
use IndexerCoordinator\Cron\Slice\RunState;
use IndexerCoordinator\Cron\Slice\Slices;
use Throwable;

/**
 * One pass of index_cron. Like a process of cron, it updates each view at most once, in order, and then purges once.
 * It updates one view at a time, so that a failure or a lock wait affects only that view.
 */
final class ViewsPass
{
    private const MAX_STEP_ERROR_BYTES = 150;

    /** Seconds after which a run with a backlog does the work of the scheduled run that it keeps out. */
    private const SCHEDULE_INTERVAL = 60;

    private Views $views;
    private ViewDependencies $dependencies;
    private SearchOutage $outage;
    private PurgeJournal $journal;
    private PredictedTags $predicted;
    private SalableAgain $salable;
    private FailedUpdates $failures;
    private LockWaits $waits;
    private LockedViews $locked;
    private Postponements $postponements;
    private OptionalRepairs $repairs;

    /** @param bool $scheduled false for the frequent runs that magento.watch triggers */
    public function __construct(
        private Shop $shop,
        private RunState $state,
        private PassReport $report,
        private bool $scheduled,
        private bool $keepsUnchangedListings
    ) {
        $this->waits = new LockWaits($shop, $state);
        $this->outage = new SearchOutage($shop);
        $this->journal = new PurgeJournal($shop, $this->outage, $report);
        $this->views = new Views($shop, SelectedViews::install($shop));
        $this->repairs = new OptionalRepairs($shop, $this->waits);
        $this->predicted = new PredictedTags($shop->database, comparesSearch: $keepsUnchangedListings);
        $this->salable = new SalableAgain($shop, $this->views, $this->purgeListings(...));
        $viewRepairs = new ViewRepairs($shop, $this->views, $this->salable);
        $this->dependencies = new ViewDependencies($shop, $this->views, $this->repairs, $viewRepairs);
        $this->failures = new FailedUpdates($shop, $this->dependencies, $this->journal, $this->predicted);
        $this->locked = new LockedViews($shop, $this->views);
        $this->postponements = new Postponements($shop, $this->views, $state, $this->locked);
        if ($state->startedAt === null) {
            $state->startedAt = $shop->now();
            $state->scheduledAt = $scheduled ? null : $state->startedAt;
            $this->postponements->beginRun();
        }
    }

    /** Returns the next pass, or whether the run has succeeded. */
    public function run(BacklogLimits $limits, Crash $crash): Pass|bool
    {
        $startup = microtime(true) - $_SERVER['REQUEST_TIME_FLOAT'];
        $interrupted = $this->journal->interrupted;
        if ($interrupted !== null) {
            $this->abandon($interrupted);
        }
        $culprit = $this->views->queues[$interrupted->view ?? $crash->view] ?? null;
        if ($culprit !== null && $crash->error !== '') {
            $this->postponements->afterDeath($culprit, $crash->error, hasEndedRun: !$crash->isInThisRun);
        }
        if ($interrupted !== null || $crash->isInThisRun) {
            return $this->recover();
        }
        $isNewMinute = $this->isNewMinute();
        if ($isNewMinute || $this->state->scheduledAt === null) {
            $this->prepare();
        }

        $slices = $this->updateViews($limits);
        $hasBacklog = $slices->continues();
        $next = $this->state->plan->next($slices->order->needsRetry(), $this->viewsToResume($slices), $hasBacklog);

        if ($next === null) {
            $this->journal->purge(withCategories: $this->scheduled);
        } else {
            $this->purgeBeforeNextPass(repeats: $next->revisitsProducts());
        }
        $progressed = $slices->end($hasBacklog, $startup);
        $endsScheduledRun = $next === null && $this->scheduled;
        if ($isNewMinute || $endsScheduledRun) {
            $this->step('cleanup', $this->cleanUp(...));
        }
        if ($endsScheduledRun) {
            $this->postponements->endScheduledRun();
            // Slices may have indexed only a part of the changes of these views.
            $behind = [...array_keys($this->postponements->all()), ...$slices->order->published()];
            $this->report->markPurged($behind);
        }
        if ($next === null) {
            return !$this->reportFailures();
        }
        $this->state->advanceTo($next);
        return new Pass($this->state->export(), $progressed, $next->delay($this->scheduled));
    }

    /** The view repeats the update in a later pass, and thereby registers its tags again. */
    private function abandon(JournaledUpdate $update): void
    {
        echo "$update->view: resuming an interrupted update\n";
        $this->journal->removeLeftovers($update->view);
        $queue = $this->views->queues[$update->view] ?? null;
        if (!$queue?->log->exists()) {
            $this->journal->add([]);
            return;
        }
        $queue->repeatAfter($update->version);
        $this->failures->afterFailure($queue, $update);
    }

    private function recover(): Pass
    {
        $this->state->beginRecovery();
        $this->purgeBeforeNextPass(repeats: true);
        $this->state->advanceTo($this->state->plan->next());
        return new Pass($this->state->export(), followsProgress: false);
    }

    /** Whether this run has kept a scheduled run out, whose work it must then do. */
    private function isNewMinute(): bool
    {
        if ($this->state->plan->kind !== PassKind::REGULAR || $this->state->scheduledAt === null) {
            return false;
        }
        return $this->shop->now() - $this->state->scheduledAt >= self::SCHEDULE_INTERVAL;
    }

    /** The work that scheduled runs do before the views. */
    private function prepare(): void
    {
        $this->state->scheduledAt = $this->shop->now();
        $this->postponements->beginMinute();
        $this->state->lockTimedOut = false;
        $this->step('shop report', (new ShopReport($this->shop))->publish(...));
        $this->step('pending rebuilds', (new PendingRebuilds($this->shop))->review(...));
        $this->step('outdated indexes', (new OutdatedIndexes($this->shop))->invalidateReady(...));
        $rebuilds = new RebuildPurges($this->shop, $this->report);
        $this->step('due repairs', fn () => DueRepair::discardObsolete($this->shop, $rebuilds));
        $this->step('held purges', fn () => $rebuilds->moveTo($this->journal, $this->outage));
        $this->repairs->repeat($this->dependencies->repeatRepair(...));
        foreach ((new UnloggedChanges($this->shop, $this->views, $this->salable))->searches() as $name => $search) {
            $this->step($name, $search);
        }
    }

    /** @param list<int> $products */
    private function purgeListings(array $products): void
    {
        $this->journal->request($this->predicted->ofEntities(Views::SEARCH, $products));
    }

    /** A step that fails is repeated in the next minute. It fails the run, but does not stop the views. */
    private function step(string $name, callable $work): void
    {
        try {
            $work();
        } catch (Throwable $error) {
            $this->shop->database->rollBack();
            $this->shop->report($name, $error);
            $this->state->failed[$name] = Shop::printable($error->getMessage(), self::MAX_STEP_ERROR_BYTES);
        }
    }

    private function updateViews(BacklogLimits $limits): Slices
    {
        // After the report, which would take our walkers for those of an extension.
        $this->step('complete batches', fn () => CompleteBatches::install($this->shop));
        Hooks::attempt('changelog walk', fn () => ChangelogWalk::install($this->shop));
        $queues = $this->plannedViews();
        $slices = new Slices($this->shop, $this->views, $queues, $this->state);
        $updater = new ViewUpdater(
            $this->shop,
            $this->views,
            $this->dependencies,
            $slices,
            $this->journal,
            $this->failures,
            $limits,
            $this->report,
            $this->keepsUnchangedListings
        );
        $this->readExtensionViews($updater, $slices->order);
        foreach ($queues as $queue) {
            $this->report->during($queue->id, fn () => $this->attempt($updater, $slices->order, $queue));
        }
        $this->report->sendProgress();
        if ($this->outage->isOpen() && $this->hasSearchRecovered($slices)) {
            $this->outage->noteSuccessfulUpdate();
        }
        $slices->order->publish(array_keys($queues));
        return $slices;
    }

    /** A rebuild may also have taken the rows whose update has failed. */
    private function hasSearchRecovered(Slices $slices): bool
    {
        $search = $this->views->queues[Views::SEARCH] ?? null;
        return $slices->hasIndexed(Views::SEARCH) || !$search?->log->exists() || !$search->hasUnprocessed();
    }

    /** @return array<string, ViewQueue> */
    private function plannedViews(): array
    {
        if ($this->state->plan->isForPostponedViews()) {
            return array_intersect_key($this->postponements->unblocked(), array_flip($this->state->plan->views));
        }
        return array_diff_key($this->views->queues, $this->postponements->all());
    }

    private function readExtensionViews(ViewUpdater $updater, ExtensionOrder $order): void
    {
        $isFirst = $this->state->due->isEmpty() && !$this->state->plan->isForPostponedViews();
        $read = function (ViewQueue $queue) use ($updater, $order, $isFirst): void {
            if (!$queue->log->exists()) {
                return;
            }
            if ($isFirst) {
                if ($queue->unprocessed($queue->reloadVersion())) {
                    $updater->prepare($queue); // Late rows are due too.
                }
                $order->fixDueVersion($queue);
            }
            $order->readDueRows($queue);
        };
        foreach (array_intersect_key($this->postponements->unblocked(), $this->views->awaited) as $queue) {
            try {
                $this->waits->limit($queue->record->postponedSince, fn () => $read($queue));
            } catch (Throwable) {
                // The view meets the same error in its turn, but after a timeout it does not wait as long again.
                $this->shop->database->rollBack();
            }
        }
    }

    /** @return list<string> the postponed views that were not tried in this minute, and their dependents */
    private function viewsToResume(Slices $slices): array
    {
        $ids = [];
        foreach ($this->postponements->unblocked() as $id => $queue) {
            $isWanted = $queue->record->postponedSince !== null || array_intersect($this->views->before($id), $ids);
            if ($isWanted && !$slices->behindBefore($id)) {
                $ids[] = $id;
            }
        }
        return $ids;
    }

    /** A cache that is down must not stop indexing. The last pass purges the same tags, or fails the run. */
    private function purgeBeforeNextPass(bool $repeats): void
    {
        try {
            $this->journal->purge(repeats: $repeats);
        } catch (Throwable $error) {
            $this->shop->database->rollBack();
            echo "cannot complete the pending purges yet: {$error->getMessage()}\n";
        }
    }

    /** The work that scheduled runs do after the views. */
    private function cleanUp(): void
    {
        // Called for its plugins only. With a view, it would delete late rows along with the processed ones.
        SelectedViews::select([]);
        $this->shop->runJob(Shop::CLEAN_CHANGELOGS, time());
        (new RejectedProducts($this->shop))->review();
        (new LeftoverRuleTables($this->shop))->drop();
        $this->step('rule groups', $this->refillRuleGroups(...));
    }

    private function refillRuleGroups(): void
    {
        try {
            $this->waits->limit(null, fn () => RuleGroupRefill::performIfDue($this->shop));
        } catch (Throwable $error) {
            // The refill stays due, and a lock conflict passes by itself.
            if (!$this->waits->isConflict($error)) {
                throw $error;
            }
            echo "rule groups: postponed to the next scheduled run, because another transaction holds a lock\n";
        }
    }

    private function attempt(ViewUpdater $updater, ExtensionOrder $order, ViewQueue $queue): void
    {
        try {
            $this->locked->refresh($queue->id);
            if ($this->locked->has($queue->id)) {
                $this->postponements->afterHeldLock($queue);
                return;
            }
            $this->waits->limit($queue->record->postponedSince, fn () => $updater->update($queue));
            $this->postponements->afterSuccess($queue, $order->hasWaited($queue->id));
        } catch (Throwable $error) {
            $this->handleFailure($order, $queue, $error);
            $queue->record->save();
        }
    }

    private function handleFailure(ExtensionOrder $order, ViewQueue $queue, Throwable $error): void
    {
        $isFinalAttempt = $this->state->plan->isFinalAttempt($this->scheduled);
        $keepsDeadlocking = $isFinalAttempt && $this->waits->isDeadlock($error);
        if ($keepsDeadlocking || $this->waits->isTimeout($error)) {
            $this->postponements->afterLockWait($queue);
            return;
        }
        $this->shop->report($queue->id, $error);
        if ($queue->id === Views::SEARCH) {
            $this->outage->noteFailedUpdate($error);
        }
        if ($isFinalAttempt) {
            $this->postponements->afterFinalAttempt($queue, $error);
        } else {
            $order->retry($queue->id);
        }
    }

    /** Returns whether the run fails. An overdue view fails frequent runs too, or each would resolve the problem. */
    private function reportFailures(): bool
    {
        // The node quotes the end of the output, and many slices may have followed the error.
        foreach ($this->state->failed as $step => $message) {
            echo "$step: error: failed earlier in this run: $message\n";
        }
        $lacksRepairs = $this->repairs->report();
        $lacksSearch = $this->outage->reportOverdue();
        $hasOverdueViews = $this->postponements->reportOverdue($this->report);
        return $this->state->failed || $lacksRepairs || $lacksSearch || $hasOverdueViews;
    }
}
