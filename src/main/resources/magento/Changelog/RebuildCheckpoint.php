<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Changelog;

use IndexerCoordinator\Cron\Shop\Database;
use IndexerCoordinator\Cron\Shop\Shop;
use IndexerCoordinator\Cron\Shop\StandardIndexers;

/**
 * The changelog rows that were committed before a rebuild began. A rebuild moves the view's version past uncommitted
 * rows too, so only these rows are known to be indexed by it. Without a checkpoint, all skipped rows are repeated.
 */
final class RebuildCheckpoint
{
    /** Keeps the record below 2 MB. The rows in further ranges are repeated. */
    private const MAX_RANGES = 50000;

    private function __construct(
        private Database $database,
        private string $view,
        public readonly VersionSet $rows,
        private string $indexer,
        private string $indexerStamp,
        private string $viewStamp
    ) {
    }

    /** Call this just before the indexer is rebuilt. */
    public static function record(Shop $shop, string $indexer): void
    {
        $database = $shop->database;
        foreach ($shop->sharingIndex($indexer) as $id) {
            $view = $shop->indexer($id)->getView();
            $log = new ChangelogTable($database, $view);
            if (!$view->isEnabled() || !$log->exists()) {
                continue;
            }
            // An extension's rebuild covers no row: it may index nothing, or read a catalog index that is behind.
            $covers = in_array($id, StandardIndexers::ALL, true);
            // The rows are read first: whatever changes the stamps then starts after all of these rows were committed.
            $rows = $covers ? array_slice($log->versions(0)->ranges(), 0, self::MAX_RANGES) : [];
            $checkpoint = new self(
                $database,
                $view->getId(),
                new VersionSet($rows),
                $id,
                self::indexerStamp($database, $id),
                self::viewStamp($database, $view->getId())
            );
            if (!$shop->isRebuilding($id)) {
                $database->setFlag("rebuild_$checkpoint->view", $checkpoint->fields());
            }
        }
    }

    public static function find(Database $database, string $view): ?self
    {
        $stored = $database->flag("rebuild_$view");
        if (!$stored) {
            return null;
        }
        $rows = new VersionSet($stored['rows']);
        return new self($database, $view, $rows, $stored['indexer'], $stored['indexerStamp'], $stored['viewStamp']);
    }

    /** Changes when a view is suspended, resumed or updated. */
    public static function viewStamp(Database $database, string $view): string
    {
        $sql = "SELECT CONCAT_WS('/', status, version_id, updated) FROM {mview_state} WHERE view_id = ?";
        return $database->value($sql, [$view]);
    }

    /**
     * Returns when the rebuild succeeded, or null if it has not. Only a rebuild writes both state rows and leaves the
     * indexer valid. The evidence is in Magento's tables, so it does not matter whether the rebuild's node survived.
     *
     * @param string $ownStamp the view's stamp after our last update
     */
    public function completedAt(string $ownStamp): ?string
    {
        $indexer = self::indexerStamp($this->database, $this->indexer);
        $view = self::viewStamp($this->database, $this->view);
        $completed = str_starts_with($indexer, 'valid/') && $indexer !== $this->indexerStamp
            && str_starts_with($view, 'idle/') && !in_array($view, [$this->viewStamp, $ownStamp], true);
        return $completed ? substr($indexer, strlen('valid/')) : null;
    }

    /** Deletes the checkpoint, unless that of another rebuild has replaced it. */
    public function discard(): void
    {
        if (self::find($this->database, $this->view)?->fields() === $this->fields()) {
            $this->database->setFlag("rebuild_$this->view", []);
        }
    }

    /** @return array<string, mixed> */
    private function fields(): array
    {
        return [
            'rows' => $this->rows->ranges(),
            'indexer' => $this->indexer,
            'indexerStamp' => $this->indexerStamp,
            'viewStamp' => $this->viewStamp,
        ];
    }

    public static function indexerStamp(Database $database, string $indexer): string
    {
        $sql = "SELECT CONCAT_WS('/', status, updated) FROM {indexer_state} WHERE indexer_id = ?";
        return $database->value($sql, [$indexer]);
    }
}
