<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

use Magento\Framework\Mview\ViewInterface;
use Throwable;

/**
 * A write-ahead record of the view being updated and of the tags not yet purged. Magento keeps tags in memory only,
 * so without this record a killed process would leave stale pages behind.
 */
final class PurgeJournal
{
    private const FLAG = 'purge';
    /** Keeps the record far below the column's 16 MB. */
    private const MAX_TAGS = 100000;

    /** @var list<string> */
    private array $tags = [];
    /** @var list<string> tags that were purged after the most recent index write */
    private array $fresh = [];

    public function __construct(private Database $database, private CachePurger $purger)
    {
    }

    /**
     * Takes over the record of an interrupted run, and rewinds its view so that it registers its tags again.
     *
     * @param array<string, ViewInterface> $views
     */
    public function recover(array $views): void
    {
        $record = $this->database->flag(self::FLAG);
        if (isset($record['view'])) {
            // The update may have included changes that arrived after its tags were predicted.
            $log = isset($views[$record['view']]) ? $views[$record['view']]->getChangelog() : null;
            if ($log !== null && $this->database->hasTable($log->getName())) {
                $changed = $log->getList($record['version'], $log->getVersion());
                array_push($record['tags'], ...(new PredictedTags($this->database))->of($record['view'], $changed));
            }
            $this->database->execute(
                "UPDATE {mview_state} SET status = 'idle', version_id = LEAST(version_id, CAST(? AS UNSIGNED))"
                    . " WHERE view_id = ? AND status <> 'suspended'",
                [$record['version'], $record['view']]
            );
            echo "{$record['view']}: resuming an interrupted update\n";
        }
        if (!$record) {
            return;
        }
        try {
            $this->commit($record['tags']);
        } catch (Throwable $error) {
            // A cache that is down must not stop indexing. close() purges again, and fails the run if it cannot.
            $this->fresh = [];
            echo "cannot complete the pending purges yet: {$error->getMessage()}\n";
        }
    }

    /** @param list<string> $predicted tags to purge if the update is interrupted */
    public function begin(string $view, int $version, array $predicted): void
    {
        $this->save([...$this->tags, ...$predicted], ['view' => $view, 'version' => $version]);
        $this->purger->defer();
    }

    /**
     * Records and purges the tags of the update that has just ended.
     *
     * @param list<string> $additional purged along with the tags that Magento registered
     */
    public function commit(array $additional): void
    {
        $this->fresh = [...$this->purger->collect(), ...$additional];
        $this->tags = array_values(array_unique([...$this->tags, ...$this->fresh]));
        $this->save($this->tags);
        $this->purger->purge($additional);
    }

    /** Purges earlier tags again: a page rendered between two views may show data from the later view's old index. */
    public function close(): void
    {
        $this->purger->purge(array_diff($this->tags, $this->fresh));
        $this->database->setFlag(self::FLAG, []);
    }

    /**
     * @param list<string> $tags
     * @param array{view?: string, version?: int} $update
     */
    private function save(array $tags, array $update = []): void
    {
        if (count($tags) > self::MAX_TAGS) {
            $tags = array_values(array_unique(preg_replace('/^(cat_[pc])_\d+$/', '$1', $tags)));
        }
        $this->database->setFlag(self::FLAG, ['tags' => $tags] + $update);
    }
}
