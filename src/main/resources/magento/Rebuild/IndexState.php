<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Rebuild;

use IndexerCoordinator\Cron\Shop\Shop;

/** What Magento's tables show of an index's rebuilds, whichever process runs them. */
final class IndexState
{
    /**
     * @param string $stamp changes whenever Magento stores a different status
     * @param bool $isMarked whether a rebuild is in progress, or its process has died
     */
    private function __construct(
        public readonly string $status,
        public readonly string $stamp,
        public readonly bool $isMarked
    ) {
    }

    /** @return array<string, self> by enabled indexer */
    public static function readAll(Shop $shop): array
    {
        $rows = $shop->database->rows('SELECT indexer_id, status, updated FROM {indexer_state}', []);
        $rows = array_column($rows, null, 'indexer_id');
        $suspended = $shop->database->column("SELECT view_id FROM {mview_state} WHERE status = 'suspended'", []);
        $states = [];
        foreach ($shop->indexers() as $id => ['view_id' => $view]) {
            ['status' => $status, 'updated' => $updated] = $rows[$id] ?? ['status' => 'invalid', 'updated' => ''];
            // An invalidation replaces "working", but the view stays suspended until the rebuild ends.
            $isMarked = $status === 'working' || ($status === 'invalid' && in_array($view, $suspended, true));
            $states[$id] = new self((string) $status, "$status/$updated", $isMarked);
        }
        return $states;
    }

    /** Whether a rebuild has begun or succeeded since the index had this stamp. An invalidation does not count. */
    public function showsRebuildSince(string $stamp): bool
    {
        return $this->stamp !== $stamp && in_array($this->status, ['working', 'valid'], true);
    }
}
