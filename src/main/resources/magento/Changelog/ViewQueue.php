<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Changelog;

use IndexerCoordinator\Cron\Catalog\Ids;
use IndexerCoordinator\Cron\Shop\Database;
use Magento\Framework\Mview\ViewInterface;

/**
 * Treats a view's changelog as a queue: a row is deleted once it is known to be indexed, and every other row is work.
 *
 * Magento only remembers the highest version that it has seen, so it skips a row that commits after a higher one. Such
 * a late row is simply still there, and is moved to the end of the changelog. The row at the view's version is kept
 * although it is processed, because Magento reads the changelog's version from its highest row.
 */
final class ViewQueue
{
    /** The entities of further ranges count as requeued until the view has caught up. */
    private const MAX_REQUEUED_RANGES = 200;

    public readonly string $id;
    public readonly ChangelogTable $log;
    public readonly ViewRecord $record;

    public function __construct(Database $database, public readonly ViewInterface $view)
    {
        $this->id = $view->getId();
        $this->log = new ChangelogTable($database, $view);
        $this->record = new ViewRecord($database, $this->id, $this->reloadVersion());
    }

    /** A full reindex may suspend the view at any time, and Magento does not reload the state itself. */
    public function reloadVersion(): int
    {
        return (int) $this->view->getState()->loadByView($this->id)->getVersionId();
    }

    public function hasUnprocessed(): bool
    {
        return $this->log->exceeds(0, 0, except: $this->record->processed);
    }

    /** @return list<int> the entities that are not known to be indexed, in the rows up to the given version */
    public function unprocessed(int $upTo = PHP_INT_MAX): array
    {
        return $this->log->entities(0, $upTo, except: $this->record->processed);
    }

    /**
     * @param list<int> $entities
     * @return list<int> those of them that are not known to be indexed
     */
    public function unprocessedAmong(array $entities): array
    {
        return $this->log->among($entities, 0, except: $this->record->processed);
    }

    /**
     * @param list<int>|null $entities null for all
     * @return array<int, int> by entity, the number of its rows that are not known to be indexed
     */
    public function rowCounts(?array $entities, int $upTo = PHP_INT_MAX): array
    {
        return $this->log->rowCounts($entities, 0, $upTo, except: $this->record->processed);
    }

    /** @param list<int> $entities */
    public function requeue(array $entities): void
    {
        // Rows up to the view's version do not count as pending, because a rebuild may have covered them.
        $this->countAsRequeued($entities, $this->reloadVersion(), fn () => $this->log->append($entities));
    }

    /**
     * Exempts the pending changes from whenBehind, because a further rebuild would hold back as many. Their number
     * applies until the view has caught up, since working them off delays the newer changes too.
     */
    public function countAsHeldBack(int $version): void
    {
        $this->record->requeued = $this->log->count($version);
        $this->record->save();
    }

    /** Makes the unprocessed rows up to the view's version pending again, and returns the number of their entities. */
    public function recoverLateRows(int $version): int
    {
        $rows = $this->log->versions(0, $version, except: $this->record->processed);
        if (!$rows->ranges()) {
            return 0;
        }
        $late = $this->unprocessed($version);
        $this->countAsRequeued($late, $version, fn () => $this->log->moveToEnd($rows));
        return count($late);
    }

    /** Removes rows that are known to be indexed. Rows beyond the view's version stay pending. */
    public function acknowledge(VersionSet $rows, int $version): void
    {
        $this->remove($rows, $version, below: $version);
    }

    /** Removes the rows of a slice, wherever they are. The other rows keep their versions. */
    public function acknowledgeSlice(Slice $slice, int $version): void
    {
        // An entity was counted as requeued if we have written the first of its pending rows.
        $ranges = $this->record->requeuedRows;
        $requeued = array_filter($slice->firstRows, (new VersionSet($ranges))->contains(...));
        $this->record->requeued = max(0, $this->record->requeued - count($requeued));
        $isPending = fn (array $range): bool => $range[1] > $version;
        $this->record->requeuedRows = array_values(array_filter($ranges, $isPending));
        $this->remove($slice->rows, $version, below: PHP_INT_MAX);
    }

    /** Makes all remaining rows after the given version count as unprocessed. */
    public function repeatAfter(int $version): void
    {
        if ($this->record->processed > $version) {
            $this->record->processed = 0;
            $this->record->save();
        }
    }

    private function remove(VersionSet $rows, int $version, int $below): void
    {
        if ($this->record->processed > 0 && $this->record->processed < $version) {
            $this->log->delete([$this->record->processed]);
        }
        if ($rows->contains($version)) {
            $this->record->processed = $version;
        }
        $this->record->save();
        $this->log->deleteBelow($below, $rows, except: $version);
    }

    /**
     * Stored before the rows are written, so that they cannot count towards whenBehind even if the run is killed.
     *
     * @param list<int> $entities
     */
    private function countAsRequeued(array $entities, int $version, callable $write): void
    {
        $added = count(Ids::without($entities, $this->log->among($entities, $version)));
        $this->record->requeued += $added;
        $this->record->save();
        $before = $this->log->head();
        $write();
        if ($added > 0 && count($this->record->requeuedRows) < self::MAX_REQUEUED_RANGES) {
            $this->record->requeuedRows[] = [$before + 1, $this->log->head(), 1];
            $this->record->save();
        }
    }
}
