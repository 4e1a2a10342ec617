<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Purge;

use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Search\SearchProbe;
use IndexerCoordinator\Cron\Shop\PassReport;
use IndexerCoordinator\Cron\Shop\Shop;
use Throwable;

/**
 * Makes sure that each rebuild is purged. A rebuild does not hold index_cron's lock, so it cannot write the journal.
 * During a search outage, or if the purge throws, it leaves its tags in its own record, and index_cron moves them to
 * the journal.
 */
final class RebuildPurges
{
    private const FLAG = 'unpurged_';
    /** When a rebuild last found search unavailable. */
    private const OUTAGE = 'search_outage_in_rebuild';

    private CachePurger $purger;

    public function __construct(private Shop $shop, private PassReport $report)
    {
        $this->purger = new CachePurger($shop);
    }

    /** Magento marks an index valid before the purge. After a crash in between, only a rebuild yields the tags. */
    public function hasLostTags(string $indexer): bool
    {
        $record = $this->shop->database->flag(self::FLAG . $indexer);
        return $record && !isset($record['tags']);
    }

    public function begin(string $indexer): void
    {
        $this->shop->database->setFlag(self::FLAG . $indexer, ['since' => time()]);
        $this->purger->defer();
    }

    /** Returns false if the purge has thrown. The error is then reported, and the tags are left to index_cron. */
    public function complete(string $indexer): bool
    {
        $tags = $this->takeTags($indexer);
        if (!$this->probeSearch()) {
            $this->leaveToIndexCron($indexer, $tags, 'search is unavailable');
            return true;
        }
        if (!$this->tryToPurge($indexer, $tags)) {
            $this->leaveToIndexCron($indexer, $tags, 'the purge did not succeed');
            return false;
        }
        $this->shop->database->setFlag(self::FLAG . $indexer, []);
        return true;
    }

    /** A failed rebuild is repeated, and then yields its tags again. */
    public function fail(string $indexer, Throwable $error): void
    {
        if ($indexer === Views::SEARCH && SearchProbe::isConnectionError($error)) {
            $this->recordOutage();
            return;
        }
        $tags = $this->purger->take();
        if ($this->probeSearch()) {
            $this->tryToPurge($indexer, $tags);
        }
    }

    public function moveTo(PurgeJournal $journal, SearchOutage $outage): void
    {
        $time = $this->shop->database->flag(self::OUTAGE)['time'] ?? null;
        if ($time !== null) {
            $outage->noteEarlierOutage($time);
            $this->shop->database->deleteFlagContaining(self::OUTAGE, (string) $time);
        }
        foreach ($this->shop->database->flagsStartingWith(self::FLAG) as $indexer => $record) {
            if (!isset($record['tags'])) {
                continue;
            }
            $journal->add($record['tags']);
            // The followers of these indexes now wait for the journal's purge.
            foreach ($this->shop->sharingIndex($indexer) as $id) {
                $this->report->markUpdated($this->shop->indexers()[$id]['view_id'] ?? $id);
            }
            $this->report->sendProgress();
            // The next rebuild may have begun.
            $this->shop->database->deleteFlagContaining(self::FLAG . $indexer, $record['id']);
        }
    }

    /** @return list<string> */
    private function takeTags(string $indexer): array
    {
        $tags = $this->purger->take();
        if ($indexer !== Views::SEARCH || CachePurger::categoriesAmong($tags)) {
            return $tags;
        }
        // A parallel rebuild registers the categories' tags in forked workers, which exit without purging them.
        $categories = $this->shop->database->ids('SELECT entity_id FROM {catalog_category_entity}');
        return [...$tags, ...array_map(fn (int $id): string => "cat_c_$id", $categories)];
    }

    /** Returns whether search is available, and records an outage. */
    private function probeSearch(): bool
    {
        $isAvailable = (new SearchOutage($this->shop))->isAvailable();
        if (!$isAvailable) {
            $this->recordOutage();
        }
        return $isAvailable;
    }

    /** @param list<string> $tags */
    private function tryToPurge(string $indexer, array $tags): bool
    {
        try {
            $this->purger->purge($tags);
            return true;
        } catch (Throwable $error) {
            $this->shop->database->rollBack();
            $this->shop->report("$indexer: purge", $error);
            // Magento keeps the tags of a failed purge, and would send them with the next one.
            $this->purger->take();
            return false;
        }
    }

    /** @param list<string> $tags */
    private function leaveToIndexCron(string $indexer, array $tags, string $reason): void
    {
        $record = [];
        if ($tags) {
            $record = ['id' => bin2hex(random_bytes(8)), 'tags' => CachePurger::compact($tags)];
            $this->report->markHeld(rebuilt: $this->shop->sharingIndex($indexer));
            echo "$indexer: its purge is left to index_cron, because $reason\n";
        }
        $this->shop->database->setFlag(self::FLAG . $indexer, $record);
    }

    private function recordOutage(): void
    {
        $this->shop->database->setFlag(self::OUTAGE, ['time' => $this->shop->now()]);
    }
}
