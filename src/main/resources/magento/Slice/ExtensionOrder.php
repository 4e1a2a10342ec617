<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Slice;

use IndexerCoordinator\Cron\Changelog\VersionSet;
use IndexerCoordinator\Cron\Changelog\ViewQueue;
use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Shop\Shop;

/**
 * Keeps the views of extensions behind the catalog. Such a view may read any earlier index without declaring it, and
 * its ids need not be products, so what it has indexed too early could not be queued again.
 *
 * Its due version is read before those of the catalog. Once the catalog has no due rows, the view can therefore take
 * its own, however many changes have arrived since.
 */
final class ExtensionOrder
{
    /** Lists the waiting views, so that the nodes do not report them as stuck (Backlogs.java). */
    private const FLAG = 'waiting';

    /** @var list<string> the views that were busy, or whose changes this pass has left to a rebuild */
    private array $held = [];
    /** @var list<string> the views that the next pass tries again */
    private array $failed = [];
    /** @var list<string> */
    private array $waiting = [];
    /** @var array<string, VersionSet> by view, its first due rows before the catalog's turn */
    private array $committed = [];

    public function __construct(private Shop $shop, private Views $views, private DueVersions $due)
    {
    }

    /** Call this before the catalog's turn in the first pass of a run. */
    public function fixDueVersion(ViewQueue $queue): void
    {
        $this->due->raise($queue->id, $queue->log->head());
    }

    /** Call this before the catalog's turn in each pass. Otherwise, the view waits while the catalog has changes. */
    public function readDueRows(ViewQueue $queue): void
    {
        $due = $this->due->of($queue->id);
        $this->committed[$queue->id] = $queue->log->firstVersions($queue->reloadVersion(), $due);
    }

    /** The run does not wait for a view that is postponed or left to a rebuild, nor for those that follow it. */
    public function hold(string $view): void
    {
        $this->held[] = $view;
        foreach ($this->views->awaited as $id => $awaited) {
            if (in_array($view, $awaited, true)) {
                $this->due->waive($id);
            }
        }
    }

    public function retry(string $view): void
    {
        $this->failed[] = $view;
    }

    public function needsRetry(): bool
    {
        return $this->failed !== [];
    }

    /**
     * Starts the view's turn. Returns the version up to which it may take its rows, or 0 if it is made to wait.
     *
     * @param array<string, ViewQueue> $unfinished the earlier views that leave due rows to a further slice
     */
    public function admit(ViewQueue $queue, array $unfinished): int
    {
        $head = $queue->log->head();
        $earlier = array_intersect_key($this->views->queues, array_flip($this->views->awaited[$queue->id]));
        $held = array_filter($earlier, $this->isHeld(...));
        foreach (array_keys($held) as $view) {
            $this->hold($view);
        }
        $behind = $held + array_intersect_key($earlier, array_flip($this->failed)) + $unfinished;
        if ($behind) {
            $this->makeWait($queue->id, array_key_first($behind));
            return 0;
        }
        $changed = array_filter($earlier, fn (ViewQueue $view): bool => $view->hasUnprocessed());
        if (!$changed) {
            return $head;
        }
        if ($this->due->has($queue->id) && isset($this->committed[$queue->id])) {
            // Stops before a row that has committed late, which the catalog sees only in the next pass.
            return $queue->log->versionAfter($queue->reloadVersion(), $this->committed[$queue->id]);
        }
        $this->makeWait($queue->id, array_key_first($changed));
        return 0;
    }

    private function makeWait(string $view, string $awaited): void
    {
        $this->waiting[] = $view;
        echo "$view: waiting for $awaited\n";
    }

    public function hasWaited(string $view): bool
    {
        return in_array($view, $this->waiting, true);
    }

    /** @param list<string> $views those that have had their turn in this pass */
    public function publish(array $views): void
    {
        $stored = $this->published();
        $waiting = [...array_diff($stored, $views), ...$this->waiting];
        if ($waiting !== $stored) {
            $this->shop->database->setFlag(self::FLAG, array_filter(['views' => $waiting]));
        }
    }

    /** @return list<string> the views that had to wait in their last turn */
    public function published(): array
    {
        return $this->shop->database->flag(self::FLAG)['views'] ?? [];
    }

    private function isHeld(ViewQueue $view): bool
    {
        // After a source's rebuild, the outdated entities of an invalid index are left to its own rebuild.
        $needsRebuild = fn (string $id): bool => $this->shop->isRebuilding($id)
            || ($view->record->outdated !== [] && $this->shop->indexer($id)->isInvalid());
        return in_array($view->id, $this->held, true)
            || $view->record->postponedSince !== null
            || array_filter($this->shop->indexersOf($view->id), $needsRebuild);
    }
}
