<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\View;

use IndexerCoordinator\Cron\Changelog\RebuildCheckpoint;
use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Shop\Shop;

/** Acknowledges the changelog rows that successful rebuilds have covered, and lets their dependents catch up. */
final class CompletedRebuilds
{
    public function __construct(
        private Shop $shop,
        private Views $views,
        private ViewDependencies $dependencies,
        private FailedUpdates $failures
    ) {
    }

    public function acknowledge(): void
    {
        $checkpoints = $completed = [];
        foreach ($this->views->queues as $id => $queue) {
            $checkpoints[$id] = RebuildCheckpoint::find($this->shop->database, $id);
            $completed[$id] = $checkpoints[$id]?->completedAt($queue->record->stamp);
        }
        // In the order of the rebuilds: a dependent that was rebuilt before its source has read outdated data.
        $completed = array_filter($completed);
        asort($completed);
        foreach ($completed as $id => $time) {
            $queue = $this->views->queues[$id];
            if ($queue->log->exists()) {
                $version = $queue->reloadVersion();
                $current = $this->rebuiltAfter($time, $completed);
                $rebuilt = $queue->unprocessed($version);
                $this->dependencies->indexed($queue, $rebuilt, except: $current);
                $this->failures->afterSuccess($queue, $rebuilt);
                $queue->acknowledge($checkpoints[$id]->rows, $version);
                $queue->countAsHeldBack($version);
            }
            $checkpoints[$id]->discard();
            unset($completed[$id]);
        }
    }

    /**
     * @param array<string, string> $completed by view, when its rebuild succeeded
     * @return list<string> the views whose index is invalid, or whose rebuild followed the given time
     */
    private function rebuiltAfter(string $time, array $completed): array
    {
        $views = [];
        foreach ($this->shop->indexers() as $id => ['view_id' => $view]) {
            $indexer = $this->shop->indexer($id);
            $rebuilt = $indexer->getStatus() === 'working' || isset($completed[$view]);
            if ($indexer->isInvalid() || ($rebuilt && $indexer->getState()->getUpdated() >= $time)) {
                $views[] = $view;
            }
        }
        return $views;
    }
}
