<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

use Magento\Framework\Indexer\Config\DependencyInfoProviderInterface;
use Magento\Framework\Mview\ViewInterface;
use Throwable;

/** Runs Magento's view job (Processor::updateMview) for one view at a time, so that a failure affects only that view. */
final class ViewUpdater
{
    /** @var array<string, ViewInterface> */
    private array $views;
    private ViewDependencies $dependencies;
    private PurgeJournal $journal;
    private bool $jobCalled = false;

    /** @param array<string, int> $limits by indexer, the backlog above which it is rebuilt in full instead */
    public function __construct(private Shop $shop, private array $limits)
    {
        $this->views = SelectedViews::install($shop);
        $this->dependencies = new ViewDependencies($shop, $this->views);
        $this->journal = new PurgeJournal($shop->database, new CachePurger($shop));
    }

    /**
     * @param list<int> $retryDelays seconds to wait before each further attempt at the views that failed
     * @return list<string> the views that failed in every attempt
     */
    public function update(array $retryDelays): array
    {
        // A view that waits for row locks delays all later views.
        $this->shop->database->execute('SET SESSION innodb_lock_wait_timeout = 10');
        $this->journal->recover($this->views);
        $failed = $this->updateAll();
        while ($failed && $retryDelays) {
            sleep(array_shift($retryDelays));
            $failed = $this->updateAll();
        }
        $this->journal->close();
        if (!$this->jobCalled) {
            // Cron calls the job, and therefore its plugins, even if nothing has changed.
            $this->runJob(Shop::UPDATE_VIEWS, []);
        }
        return $failed;
    }

    /**
     * Deletes processed changelog rows, except those that ViewDependencies may still need.
     *
     * @param list<string> $failed
     */
    public function cleanChangelogs(array $failed): void
    {
        $keep = array_flip($failed);
        foreach ($this->views as $id => $view) {
            if (in_array($id, $failed, true) || $this->isBehind($view)) {
                $keep += $this->dependencies->dependents($id);
            }
        }
        $this->runJob(Shop::CLEAN_CHANGELOGS, array_diff_key($this->views, $keep));
    }

    private function isBehind(ViewInterface $view): bool
    {
        return $this->reloadVersion($view) < $view->getChangelog()->getVersion() || !$view->isIdle();
    }

    /** @return list<string> the views that failed */
    private function updateAll(): array
    {
        $failed = [];
        foreach ($this->views as $id => $view) {
            try {
                $this->updateView($view);
            } catch (Throwable $error) {
                $this->shop->report($id, $error);
                $failed[] = $id;
            }
        }
        return $failed;
    }

    private function updateView(ViewInterface $view): void
    {
        $id = $view->getId();
        $log = $view->getChangelog();
        $from = $this->reloadVersion($view);
        if (!$view->isIdle() || $log->getVersion() <= $from) {
            return;
        }
        $started = microtime(true);
        $changed = $log->getList($from, $log->getVersion());
        if ($this->deferToFullReindex($id, count($changed))) {
            return;
        }
        $predicted = (new PredictedTags($this->shop->database))->of($id, $changed);
        $this->journal->begin($id, $from, $predicted);
        try {
            $indexed = $this->indexChanges($view, $from);
        } catch (Throwable $error) {
            // Magento's own reset is lost if it ran inside a transaction that the view left open.
            $this->shop->database->execute(
                "UPDATE {mview_state} SET status = 'idle' WHERE view_id = ? AND status = 'working'",
                [$id]
            );
            $this->journal->commit($predicted);
            throw $error;
        }
        $this->journal->commit([]);
        if ($indexed) {
            printf("%s: %s indexed in %.1f s\n", $id, self::changes(count($indexed)), microtime(true) - $started);
        } else {
            printf("%s: skipped by Magento (suspended or locked), %s pending\n", $id, self::changes(count($changed)));
        }
    }

    /** @return list<int> the ids that Magento indexed */
    private function indexChanges(ViewInterface $view, int $from): array
    {
        $this->reloadVersion($view);
        try {
            $this->runJob(Shop::UPDATE_VIEWS, [$view]);
        } finally {
            // A plugin can fail after the view has advanced. A retry would then find no changes to requeue.
            $indexed = $view->getChangelog()->getList($from, $this->reloadVersion($view));
            if ($indexed) {
                $this->dependencies->requeue($view->getId(), $indexed);
            }
        }
        return $indexed;
    }

    /** A full reindex may suspend the view at any time, and Magento does not reload the state itself. */
    private function reloadVersion(ViewInterface $view): int
    {
        return (int) $view->getState()->loadByView($view->getId())->getVersionId();
    }

    private function deferToFullReindex(string $view, int $backlog): bool
    {
        foreach (array_intersect_key($this->shop->indexers(), $this->limits) as $id => $indexer) {
            if ($indexer['view_id'] === $view && $backlog > $this->limits[$id]) {
                if ($this->shop->indexer($id)->isValid()) {
                    $this->invalidateWithDependents($id);
                }
                printf("%s: %s pending, left to a full reindex\n", $view, self::changes($backlog));
                return true;
            }
        }
        return false;
    }

    private function invalidateWithDependents(string $indexer): void
    {
        $this->shop->invalidate($indexer);
        $dependencies = $this->shop->objects->get(DependencyInfoProviderInterface::class);
        foreach ($dependencies->getIndexerIdsToRunAfter($indexer) as $dependent) {
            $this->invalidateWithDependents($dependent);
        }
    }

    /** @param array<ViewInterface> $views */
    private function runJob(string $code, array $views): void
    {
        SelectedViews::select($views);
        $this->jobCalled = true;
        $this->shop->runJob($code, time());
    }

    private static function changes(int $count): string
    {
        return $count === 1 ? '1 change' : "$count changes";
    }
}
