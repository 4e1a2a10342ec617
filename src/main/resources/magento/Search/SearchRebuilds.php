<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Search;

use IndexerCoordinator\Cron\Changelog\ViewQueue;
use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Shop\Database;

/**
 * Tells whether a rebuild may already have written the documents of pending changes. These then look unchanged,
 * although nothing has purged their categories: with MAGE_INDEXER_THREADS_COUNT, Magento loses the rebuild's tags.
 */
final class SearchRebuilds
{
    /** The indexer's row, as it was when the search view last had no pending changes. */
    private const FLAG = 'search_caught_up';

    public function __construct(private Database $database)
    {
    }

    public function mayHaveWrittenPendingChanges(): bool
    {
        $known = $this->database->flag(self::FLAG);
        return $known && $known !== $this->indexerRow();
    }

    /** Call this after each turn of the search view. */
    public function noteProgress(ViewQueue $search): void
    {
        $known = $this->database->flag(self::FLAG);
        $row = $this->indexerRow();
        if ($known !== $row && (!$known || !$search->hasUnprocessed())) {
            $this->database->setFlag(self::FLAG, $row);
        }
    }

    /** @return array{state: list<mixed>} */
    private function indexerRow(): array
    {
        $sql = "SELECT CONCAT_WS(' ', status, updated) FROM {indexer_state} WHERE indexer_id = ?";
        return ['state' => $this->database->column($sql, [Views::SEARCH])];
    }
}
