<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Purge;

use IndexerCoordinator\Cron\Search\UnchangedListings;
use IndexerCoordinator\Cron\Shop\PassReport;
use IndexerCoordinator\Cron\Shop\Shop;

/**
 * A write-ahead record of the view being updated and of the tags not yet purged. Magento keeps tags in memory only,
 * so without this record a killed process would leave stale pages behind. It also lets a pass purge only once, and
 * lets tags wait for a later one: those of categories for a minute, and all of them during a search outage.
 */
final class PurgeJournal
{
    private const FLAG = 'purge';
    private const CATEGORY_INTERVAL = 60;
    private const TABLE_ID_LENGTH = 23;

    /** The update that an earlier pass has left unfinished. */
    public readonly ?JournaledUpdate $interrupted;

    /** @var list<string> the walker tables that existed before that update */
    private array $earlierTables;
    /** @var list<string> */
    private array $tags;
    /** This many of the first tags are purged. They are kept in case a further pass writes their products. */
    private int $sent;
    private int $categoriesPurgedAt;
    private bool $isUpdating = false;
    private CachePurger $purger;

    public function __construct(private Shop $shop, private SearchOutage $outage, private PassReport $report)
    {
        $this->purger = new CachePurger($shop);
        $stored = $shop->database->flag(self::FLAG);
        $this->interrupted = JournaledUpdate::fromRow($stored);
        $this->earlierTables = $stored['tables'] ?? [];
        $this->tags = $stored['tags'] ?? [];
        $this->sent = $stored['sent'] ?? 0;
        $this->categoriesPurgedAt = $stored['categoriesPurgedAt'] ?? 0;
    }

    /** Removes the tables and the "working" status that the interrupted update has left. */
    public function removeLeftovers(string $view): void
    {
        foreach (array_diff($this->walkerTables($view), $this->earlierTables) as $table) {
            $this->shop->dropLeftover($view, $table);
        }
        $this->shop->resetView($view);
    }

    public function begin(JournaledUpdate $update): void
    {
        // These must not count as tags of the update.
        $this->addRegistered();
        $row = $update->toRow() + ['tables' => $this->walkerTables($update->view)];
        if ($update->predicted) {
            $row += ['tags' => CachePurger::compact([...$this->tags, ...$update->predicted]), 'sent' => 0];
        }
        $this->save($row);
        $this->isUpdating = true;
        $this->purger->defer();
    }

    /** Ends a successful update. */
    public function complete(?UnchangedListings $comparison): void
    {
        $this->sent = 0;
        $registered = $this->purger->take();
        $this->add($comparison?->narrow($registered) ?? $registered);
    }

    /**
     * Stores tags for the next purge. This also ends a failed or interrupted update.
     *
     * @param list<string> $tags
     */
    public function add(array $tags): void
    {
        $this->keep($tags);
        $this->save();
        $this->isUpdating = false;
    }

    /**
     * Stores tags for the next purge: at once, or at the end of the update in progress.
     *
     * @param list<string> $tags
     */
    public function request(array $tags): void
    {
        if ($this->isUpdating) {
            $this->keep($tags);
        } else {
            $this->add($tags);
        }
    }

    /**
     * Adds tags to the next write of the journal, without ending the update.
     *
     * @param list<string> $tags
     */
    public function keep(array $tags): void
    {
        if ($tags) {
            $this->tags = CachePurger::compact([...$this->tags, ...$tags]);
            $this->sent = 0;
        }
    }

    /**
     * Call this only once in a process: a page cache may ignore a tag that the same process has sent before.
     *
     * @param bool $withCategories whether to purge category tags even if that was done within the last minute
     * @param bool $repeats whether the tags are purged again if the next pass updates a view
     */
    public function purge(bool $withCategories = false, bool $repeats = false): void
    {
        $this->addRegistered();
        $unsent = array_slice($this->tags, $this->sent);
        $waiting = $this->waitingAmong($unsent, $withCategories);
        $this->outage->refresh(hasDueTags: $unsent !== $waiting);
        if ($this->outage->holdsPurges()) {
            $this->report->markHeld();
            printf("search: unavailable, so purges are held (tags: %d)\n", count($unsent));
            return;
        }
        $listings = $this->outage->dueListings();
        if ($listings) {
            $waiting = [];
        }
        $due = array_diff($unsent, $waiting);
        $this->purger->purge([...$due, ...$listings]);
        if ($listings) {
            $this->outage->markListingsPurged();
        }
        if (CachePurger::categoriesAmong($due)) {
            $this->categoriesPurgedAt = $this->shop->now();
        }
        if ($waiting !== $this->tags) {
            $kept = $repeats ? array_diff($this->tags, $waiting) : [];
            $this->tags = [...$kept, ...$waiting];
            $this->sent = count($kept);
            $this->save();
        }
    }

    private function addRegistered(): void
    {
        if ($registered = $this->purger->take()) {
            $this->add($registered);
        }
    }

    /**
     * @param list<string> $tags
     * @return list<string> the category tags, unless they are due
     */
    private function waitingAmong(array $tags, bool $withCategories): array
    {
        // The timestamp may come from a server whose clock is ahead.
        if ($withCategories || abs($this->shop->now() - $this->categoriesPurgedAt) >= self::CATEGORY_INTERVAL) {
            return [];
        }
        return CachePurger::categoriesAmong($tags);
    }

    /** @return list<string> the ordinary tables that Magento's newer walker creates, and that a kill leaves behind */
    private function walkerTables(string $view): array
    {
        // Whether Magento abbreviates a name depends on its full length.
        $sample = $this->shop->database->tableName("{$view}_cl__tmp" . str_repeat('0', self::TABLE_ID_LENGTH));
        return $this->shop->database->tablesStartingWith(substr($sample, 0, -self::TABLE_ID_LENGTH));
    }

    /** @param array<string, mixed> $update */
    private function save(array $update = []): void
    {
        $record = ['tags' => $this->tags, 'categoriesPurgedAt' => $this->categoriesPurgedAt, 'sent' => $this->sent];
        $this->shop->database->setFlag(self::FLAG, array_replace($record, $update));
    }
}
