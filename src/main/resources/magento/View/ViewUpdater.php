<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\View;

use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Changelog\ChangelogWalk;
use IndexerCoordinator\Cron\Changelog\RebuildCheckpoint;
use IndexerCoordinator\Cron\Changelog\Slice;
use IndexerCoordinator\Cron\Changelog\ViewQueue;
use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Purge\PurgeJournal;
use IndexerCoordinator\Cron\Search\CategoryNames;
use IndexerCoordinator\Cron\Search\SearchRebuilds;
use IndexerCoordinator\Cron\Search\SearchWrites;
use IndexerCoordinator\Cron\Search\UnchangedListings;
use IndexerCoordinator\Cron\Shop\Hooks;
use IndexerCoordinator\Cron\Shop\PassReport;
use IndexerCoordinator\Cron\Shop\Shop;
use IndexerCoordinator\Cron\Slice\Slices;
use Throwable;

/** Indexes a view's changes, or a slice of them, with Magento's view job (Processor::updateMview). */
final class ViewUpdater
{
    public function __construct(
        private Shop $shop,
        private Views $views,
        private ViewDependencies $dependencies,
        private Slices $slices,
        private PurgeJournal $journal,
        private FailedUpdates $failures,
        private BacklogLimits $limits,
        private PassReport $report,
        private bool $keepsUnchangedListings
    ) {
    }

    public function update(ViewQueue $queue): void
    {
        $this->updateIfDue($queue);
        if ($this->comparesDocuments($queue)) {
            (new SearchRebuilds($this->shop->database))->noteProgress($queue);
        }
    }

    private function comparesDocuments(ViewQueue $queue): bool
    {
        return $this->keepsUnchangedListings && $queue->id === Views::SEARCH;
    }

    private function updateIfDue(ViewQueue $queue): void
    {
        $checkpoint = RebuildCheckpoint::find($this->shop->database, $queue->id);
        $from = $this->prepare($queue);
        if ($from === null) {
            return;
        }
        $slice = $this->slices->assign($queue, $from);
        if ($slice?->entities === []) {
            $awaited = array_intersect_key($this->views->queues, array_flip($this->views->awaited[$queue->id] ?? []));
            if (array_filter($awaited, $this->isRebuilding(...))) {
                $this->limits->noteWaitForRebuild($queue, $from);
            }
            return;
        }
        // An extension's rebuild must wait for the catalog too.
        if ($this->views->isOfExtension($queue->id) && $this->limits->deferToFullReindex($queue, $from)) {
            $this->slices->order->hold($queue->id);
        } elseif ($this->index($queue, $from, $slice)) {
            $checkpoint?->discard();
        }
    }

    /** Makes late rows pending again. Returns the view's version, or null if it needs no update or cannot have one. */
    public function prepare(ViewQueue $queue): ?int
    {
        $from = $queue->reloadVersion();
        if (!$queue->view->isIdle()) {
            $this->slices->order->hold($queue->id);
            return null;
        }
        if (RebuildCheckpoint::find($this->shop->database, $queue->id) !== null) {
            (new CompletedRebuilds($this->shop, $this->views, $this->dependencies, $this->failures))->acknowledge();
        }
        $this->limits->noticeForeignRebuild($queue, $from);
        $head = $queue->log->head();
        // If the changelog was recreated, the remembered version would name a different row.
        $queue->repeatAfter(min($head, $from));
        $this->failures->coverVanishedRows($queue);
        if ($head < $from) {
            // After a reset of the changelog's counter, requeued rows would be skipped too. Nodes report this state.
            return null;
        }
        if ($head === $from && !$queue->hasUnprocessed()) {
            $queue->record->requeued = 0;
            return null;
        }
        $isLeftToRebuild = $this->isRebuilding($queue)
            || (!$this->views->isOfExtension($queue->id) && $this->limits->deferToFullReindex($queue, $from))
            || ($queue->id === Products::RULE_DEFINITIONS && $this->rulesMustWait($queue));
        if ($isLeftToRebuild) {
            $this->slices->order->hold($queue->id);
            return null;
        }
        $uncovered = fn (array $entities): array => $this->failures->uncovered($queue, $entities);
        $this->dependencies->beforeRecovery($queue, $from, $uncovered);
        $late = $queue->recoverLateRows($from);
        if ($late > 0) {
            printf("%s: %s recovered\n", $queue->id, self::count($late, 'late change'));
        }
        return $from;
    }

    /** An update of the rule view is itself a full rebuild, and saving a rule has usually requested one already. */
    private function rulesMustWait(ViewQueue $queue): bool
    {
        $waits = $this->shop->indexer($queue->id)->isInvalid();
        if ($waits) {
            $pending = self::count(count($queue->unprocessed()), 'change');
            echo "$queue->id: $pending pending, left to a full reindex\n";
        }
        return $waits;
    }

    /**
     * Returns whether Magento has indexed the changes.
     *
     * @param Slice|null $slice null for all pending changes
     */
    private function index(ViewQueue $queue, int $from, ?Slice $slice): bool
    {
        $started = microtime(true);
        echo "$queue->id: updating\n";
        $this->report->beginUpdate($queue->id);
        $search = $this->installHooks($queue);
        $this->dependencies->beforeUpdate($queue, $from, $slice?->entities);
        $update = $this->failures->describe($queue, $from, $slice?->entities);
        $walk = ChangelogWalk::$current = new ChangelogWalk($queue->log, $from, $slice);
        $this->journal->begin($update);
        $comparison = $this->beginComparison($queue, $search);
        try {
            // Only rows that are committed before Magento reads the changelog are certain to be indexed.
            $rows = $slice->rows ?? $queue->log->versions($from);
            $to = $this->runJob($queue, $from, $walk);
            $indexed = $walk->indexed($to);
            if ($indexed !== null) {
                // Part of the journaled update, because it compares with what was remembered in memory.
                $this->dependencies->indexed($queue, $indexed);
            }
            // Only now, because a rebuild may have started during the update.
            $comparison = $this->unlessRebuilt($comparison);
        } catch (Throwable $error) {
            // Magento's own reset is lost if it ran inside a transaction that the view left open.
            $this->shop->resetView($queue->id);
            $this->failures->afterFailure($queue, $update);
            throw $error;
        } finally {
            ChangelogWalk::$current = null;
            $search?->endComparison();
        }
        $this->journal->complete($comparison);
        if ($indexed === null) {
            $this->reportSkipped($queue);
            return false;
        }
        $this->recordSuccess($queue, $walk, $indexed, $started);
        if ($walk->hasIndexedSlice()) {
            $queue->acknowledgeSlice($slice, $to);
        } else {
            $queue->record->requeued = 0;
            $queue->acknowledge($rows, $to);
        }
        $this->slices->indexed($queue, $indexed, $walk->hasIndexedSlice());
        return true;
    }

    /** Returns the search client, if its writes can be checked. Any view can write to the search index. */
    private function installHooks(ViewQueue $queue): ?SearchWrites
    {
        $search = SearchWrites::checkedClient($this->shop);
        if ($search !== null && $queue->id === Views::SEARCH) {
            Hooks::attempt('batched category names', fn () => CategoryNames::install($this->shop));
        }
        if ($queue->id === Views::RULES) {
            Hooks::attempt('postponed rule groups', fn () => RuleGroupRefill::install($this->shop));
        }
        return $search;
    }

    private function beginComparison(ViewQueue $queue, ?SearchWrites $search): ?UnchangedListings
    {
        if (!$this->comparesDocuments($queue)) {
            return null;
        }
        return $search?->beginComparison();
    }

    /** Documents that a rebuild has already written only look unchanged. */
    private function unlessRebuilt(?UnchangedListings $comparison): ?UnchangedListings
    {
        if ($comparison === null || (new SearchRebuilds($this->shop->database))->mayHaveWrittenPendingChanges()) {
            return null;
        }
        return $comparison;
    }

    private function reportSkipped(ViewQueue $queue): void
    {
        $this->report->markSkipped($queue->id);
        $pending = self::count($this->slices->progress->remaining($queue), 'change');
        echo "$queue->id: skipped by Magento (suspended or locked), $pending pending\n";
    }

    /** @param list<int> $indexed */
    private function recordSuccess(ViewQueue $queue, ChangelogWalk $walk, array $indexed, float $started): void
    {
        $queue->record->ignoresWalker = !$walk->wasUsed() && ChangelogWalk::serves($this->shop, $queue->id);
        $queue->record->stamp = RebuildCheckpoint::viewStamp($this->shop->database, $queue->id);
        $this->report->markUpdated($queue->id);
        $this->failures->afterSuccess($queue, $indexed);
        $seconds = microtime(true) - $started;
        printf("%s: %s indexed in %.1f s\n", $queue->id, self::count(count($indexed), 'change'), $seconds);
    }

    /** Returns the version that the update has stored. */
    private function runJob(ViewQueue $queue, int $from, ChangelogWalk $walk): int
    {
        // A rebuild that starts after this check sees all the rows that the caller is going to acknowledge.
        if ($this->isRebuilding($queue) || $queue->reloadVersion() !== $from) {
            return $from;
        }
        SelectedViews::select([$queue->view]);
        $walk->limitVersion($queue->view, fn () => $this->shop->runJob(Shop::UPDATE_VIEWS, time()));
        // Not reloaded, because a rebuild may have moved the stored version by now.
        return (int) $queue->view->getState()->getVersionId();
    }

    /**
     * The view's status is not enough: an update that coincides with the start of a rebuild overwrites "suspended".
     * Later updates would then write to the table that the rebuild is about to replace.
     */
    private function isRebuilding(ViewQueue $queue): bool
    {
        return (bool) array_filter($this->shop->indexersOf($queue->id), $this->shop->isRebuilding(...));
    }

    private static function count(int $count, string $noun): string
    {
        return $count === 1 ? "1 $noun" : "$count {$noun}s";
    }
}
