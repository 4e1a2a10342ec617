<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\View;

use IndexerCoordinator\Cron\Changelog\RebuildCheckpoint;
use IndexerCoordinator\Cron\Changelog\ViewQueue;
use IndexerCoordinator\Cron\Shop\Shop;
use IndexerCoordinator\Cron\Slice\RunState;
use Magento\Framework\Indexer\Config\DependencyInfoProviderInterface;

/** Implements whenBehind: leaves a large backlog to a full reindex. */
final class BacklogLimits
{
    /** @param array<string, int> $limits by indexer, the backlog above which it is rebuilt in full instead */
    public function __construct(private Shop $shop, private array $limits, private RunState $state)
    {
    }

    /** A foreign rebuild holds changes back like ours, but leaves no checkpoint. Call this while the view is idle. */
    public function noticeForeignRebuild(ViewQueue $queue, int $version): void
    {
        $id = $this->limitedIndexersOf($queue)[0] ?? null;
        if ($id === null) {
            return;
        }
        $record = $queue->record;
        $stampOf = fn (string $twin): string => RebuildCheckpoint::indexerStamp($this->shop->database, $twin);
        $stamp = implode(' ', array_map($stampOf, $this->shop->sharingIndex($id)));
        $hasChanged = $record->indexerStamp !== null && $record->indexerStamp !== $stamp;
        $record->indexerStamp = $stamp;
        // Suspending and resuming an indexer does not write its view's row.
        if ($hasChanged && RebuildCheckpoint::viewStamp($this->shop->database, $queue->id) !== $record->stamp) {
            $queue->countAsHeldBack($version);
        }
        $record->save();
    }

    /** An extension's view waits for a rebuild of the catalog. Its changes count only if one turn exceeds the limit. */
    public function noteWaitForRebuild(ViewQueue $queue, int $version): void
    {
        foreach ($this->limitedIndexersOf($queue) as $id) {
            if (!$queue->log->exceeds($this->limits[$id] + $queue->record->requeued, $version)) {
                $queue->countAsHeldBack($version);
            }
        }
    }

    /** Returns whether a full reindex will process the view's changes. */
    public function deferToFullReindex(ViewQueue $queue, int $version): bool
    {
        foreach ($this->limitedIndexersOf($queue) as $id) {
            [$indexer, $limit] = [$this->shop->indexer($id), $this->limits[$id]];
            // Late, requeued and held back changes can wait for a rebuild that is due anyway, but never cause one.
            $allowed = $limit + $queue->record->requeued;
            $isBehind = $indexer->isInvalid()
                ? $queue->log->exceeds($limit, 0, except: $queue->record->processed)
                : ($this->state->counts[$queue->id] ?? INF) > $allowed && $queue->log->exceeds($allowed, $version);
            if ($isBehind) {
                if ($indexer->isValid()) {
                    $this->invalidateWithDependents($id);
                }
                echo "$queue->id: more than $limit changes pending, left to a full reindex\n";
                return true;
            }
        }
        return false;
    }

    /** @return list<string> */
    private function limitedIndexersOf(ViewQueue $queue): array
    {
        return array_values(array_intersect(array_keys($this->limits), $this->shop->indexersOf($queue->id)));
    }

    private function invalidateWithDependents(string $indexer): void
    {
        $this->shop->invalidate($indexer);
        $dependencies = $this->shop->objects->get(DependencyInfoProviderInterface::class);
        foreach ($dependencies->getIndexerIdsToRunAfter($indexer) as $dependent) {
            $this->invalidateWithDependents($dependent);
        }
    }
}
