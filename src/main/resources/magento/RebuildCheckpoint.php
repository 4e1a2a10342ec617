<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

/**
 * The changelog rows that were committed before a rebuild began. A rebuild moves the view's version past uncommitted
 * rows too, so only these rows are known to be indexed by it. Without a checkpoint, all skipped rows are repeated.
 */
final class RebuildCheckpoint
{
    /** Keeps the record below 2 MB. The rows in further ranges are repeated. */
    private const MAX_RANGES = 50000;

    /** @param array{indexer: string, indexerStamp: string, viewStamp: string, rows: list<array{int, int, int}>} $data */
    private function __construct(private Database $database, private string $view, private array $data)
    {
    }

    /** @param list<string> $ids the indexers that are about to be rebuilt */
    public static function record(Shop $shop, array $ids): void
    {
        $database = $shop->database;
        foreach (array_unique(array_merge(...array_map($shop->sharingIndex(...), $ids))) as $id) {
            $view = $shop->indexer($id)->getView();
            $log = new ChangelogTable($database, $view);
            if (!$view->isEnabled() || !$log->exists()) {
                continue;
            }
            // The rows are read first: whatever changes the stamps then starts after all of these rows were committed.
            $data = [
                'rows' => array_slice($log->versions(0)->ranges(), 0, self::MAX_RANGES),
                'indexer' => $id,
                'indexerStamp' => self::indexerStamp($database, $id),
                'viewStamp' => self::viewStamp($database, $view->getId()),
            ];
            if (!$shop->isRebuilding($id)) {
                $database->setFlag("rebuild_{$view->getId()}", $data);
            }
        }
    }

    public static function find(Database $database, string $view): ?self
    {
        $data = $database->flag("rebuild_$view");
        return $data ? new self($database, $view, $data) : null;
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
        $indexer = self::indexerStamp($this->database, $this->data['indexer']);
        $view = self::viewStamp($this->database, $this->view);
        $completed = str_starts_with($indexer, 'valid/') && $indexer !== $this->data['indexerStamp']
            && str_starts_with($view, 'idle/') && !in_array($view, [$this->data['viewStamp'], $ownStamp], true);
        return $completed ? substr($indexer, strlen('valid/')) : null;
    }

    public function rows(): VersionSet
    {
        return new VersionSet($this->data['rows']);
    }

    /** Deletes the checkpoint, unless that of another rebuild has replaced it. */
    public function discard(): void
    {
        if ($this->database->flag("rebuild_$this->view") === $this->data) {
            $this->database->setFlag("rebuild_$this->view", []);
        }
    }

    private static function indexerStamp(Database $database, string $indexer): string
    {
        $sql = "SELECT CONCAT_WS('/', status, updated) FROM {indexer_state} WHERE indexer_id = ?";
        return $database->value($sql, [$indexer]);
    }
}
