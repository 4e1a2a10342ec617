<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\View;

use IndexerCoordinator\Cron\Catalog\Ids;
use IndexerCoordinator\Cron\Changelog\ViewQueue;
use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Purge\CachePurger;
use IndexerCoordinator\Cron\Purge\JournaledUpdate;
use IndexerCoordinator\Cron\Purge\PredictedTags;
use IndexerCoordinator\Cron\Purge\PurgeJournal;
use IndexerCoordinator\Cron\Shop\Database;
use IndexerCoordinator\Cron\Shop\Shop;

/**
 * Makes up for updates that fail halfway. A repeated update finds fewer differences, so it would purge and pass on too
 * little. To "cover" an entity is to queue it for the dependent views, and to purge its predicted tags.
 *
 * A row is covered at its first failure, and once more before it is acknowledged. The failures in between add no work.
 * Rows are counted by entity, because a late row gets a new version each time it is repeated.
 */
final class FailedUpdates
{
    private const FLAG = 'failed_';
    /** The version up to which search has rows from the time when it was postponed. */
    private const SEARCH_CATCH_UP = 'search_catch_up';
    private const NONE = ['rows' => [], 'tags' => []];

    /** @var array<string, array{rows: array<int, int>, tags: list<string>}> by view, what its failures have covered */
    private array $covered;

    public function __construct(
        private Shop $shop,
        private ViewDependencies $dependencies,
        private PurgeJournal $journal,
        private PredictedTags $predicted
    ) {
        $this->covered = $shop->database->flagsStartingWith(self::FLAG);
    }

    /** @param list<int>|null $slice the entities of the update, unless it takes all pending ones */
    public function describe(ViewQueue $queue, int $from, ?array $slice): JournaledUpdate
    {
        $head = $queue->log->head();
        $tags = $this->predicted->of($queue, $from, $this->uncovered($queue, $slice));
        return new JournaledUpdate($queue->id, $from, $head, $slice, $tags);
    }

    /**
     * @param list<int>|null $entities null for all pending ones
     * @return list<int>|null those of them that have a row that no failure has covered
     */
    public function uncovered(ViewQueue $queue, ?array $entities): ?array
    {
        if (!isset($this->covered[$queue->id])) {
            return $entities;
        }
        return array_keys(array_diff_assoc($queue->rowCounts($entities), $this->covered[$queue->id]['rows']));
    }

    /** Ends a failed or interrupted update in the journal. */
    public function afterFailure(ViewQueue $queue, JournaledUpdate $update): void
    {
        $earlier = $this->covered[$queue->id] ?? self::NONE;
        $registered = (new CachePurger($this->shop))->take();
        $tags = [...array_diff($registered, $earlier['tags']), ...$update->predicted];
        // The queries below can fail too.
        $this->journal->keep($tags);
        // The update may have included changes that arrived after its tags were predicted.
        $uncovered = $this->uncovered($queue, $update->slice);
        if ($uncovered !== []) {
            $this->dependencies->interrupted($queue, $update->version, $uncovered);
            $tags = [...$tags, ...$this->predicted->of($queue, $update->version, $uncovered)];
        }
        $this->journal->add($tags);
        $this->remember($queue->id, $queue->rowCounts($update->slice, $update->head), $tags);
    }

    /**
     * Call this before the rows of an update or a rebuild are acknowledged.
     *
     * @param list<int> $indexed
     */
    public function afterSuccess(ViewQueue $queue, array $indexed): void
    {
        if ($queue->id === Views::SEARCH) {
            $this->purgeAfterPostponedSearch($queue, $indexed);
        }
        $this->coverAgain($queue, $indexed);
    }

    /**
     * Search relies on the tags of earlier views, which were purged while it was postponed. It registers only the
     * categories of the documents that it writes, so a listing would keep the gap of a sold-out product.
     *
     * @param list<int> $indexed
     */
    private function purgeAfterPostponedSearch(ViewQueue $search, array $indexed): void
    {
        $database = $this->shop->database;
        if ($search->record->postponedSince !== null) {
            $database->setFlag(self::SEARCH_CATCH_UP, ['version' => $search->log->head()]);
        }
        $version = $database->flag(self::SEARCH_CATCH_UP)['version'] ?? null;
        if ($version === null) {
            return;
        }
        $this->journal->add($this->predicted->ofEntities($search->id, $indexed));
        if ($search->reloadVersion() >= min($version, $search->log->head())) {
            $database->setFlag(self::SEARCH_CATCH_UP, []);
        }
    }

    /** Covers the rows that were acknowledged without that, as in a shop that was once rolled back to version 0.7. */
    public function coverVanishedRows(ViewQueue $queue): void
    {
        $entities = array_keys($this->covered[$queue->id]['rows'] ?? []);
        $this->coverAgain($queue, Ids::without($entities, $queue->unprocessedAmong($entities)));
    }

    /** @param list<int> $indexed */
    private function coverAgain(ViewQueue $queue, array $indexed): void
    {
        ['rows' => $rows, 'tags' => $tags] = $this->covered[$queue->id] ?? self::NONE;
        $entities = array_values(array_filter($indexed, fn (int $entity): bool => isset($rows[$entity])));
        if (!$entities) {
            return;
        }
        $this->dependencies->interrupted($queue, 0, $entities);
        $this->journal->add([...$tags, ...$this->predicted->afterFailure($queue->id, $entities)]);
        // The categories that the remaining products have left cannot be predicted again.
        $this->save($queue->id, array_diff_key($rows, array_flip($entities)), CachePurger::categoriesAmong($tags));
    }

    /**
     * @param array<int, int> $rows entities beyond the limit of a record are covered at each failure instead
     * @param list<string> $tags
     */
    private function remember(string $view, array $rows, array $tags): void
    {
        $earlier = $this->covered[$view] ?? self::NONE;
        $rows = array_slice(array_replace($earlier['rows'], $rows), 0, Database::MAX_STORED_IDS, preserve_keys: true);
        $this->save($view, $rows, CachePurger::compact([...$earlier['tags'], ...$tags]));
    }

    /**
     * @param array<int, int> $rows
     * @param list<string> $tags
     */
    private function save(string $view, array $rows, array $tags): void
    {
        $record = $rows ? ['rows' => $rows, 'tags' => $tags] : [];
        if ($record !== ($this->covered[$view] ?? [])) {
            $this->shop->database->setFlag(self::FLAG . $view, $record);
            $this->covered = array_filter([$view => $record] + $this->covered);
        }
    }
}
