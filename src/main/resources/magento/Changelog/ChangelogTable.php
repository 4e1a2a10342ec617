<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Changelog;

use IndexerCoordinator\Cron\Shop\Database;
use Magento\Framework\Mview\ViewInterface;

/** The rows of a view's changelog. No statement here waits for an uncommitted row, or makes a writer wait. */
final class ChangelogTable
{
    private const READ_BATCH = 50000;
    private const WRITE_BATCH = 500;

    public readonly string $name;
    private string $column;

    public function __construct(private Database $database, ViewInterface $view)
    {
        $this->name = $view->getChangelog()->getName();
        $this->column = $view->getChangelog()->getColumnName();
    }

    public function exists(): bool
    {
        return $this->database->hasTable($this->name);
    }

    /** The highest committed version. */
    public function head(): int
    {
        return $this->database->ids("SELECT MAX(version_id) FROM {{$this->name}}")[0];
    }

    /**
     * @param int $except a version to leave out
     * @return list<int> the ids of the entities in the rows after one version, up to and including another
     */
    public function entities(int $after, int $upTo = PHP_INT_MAX, int $except = 0, int $limit = PHP_INT_MAX): array
    {
        return $this->database->ids(
            "SELECT DISTINCT $this->column FROM {{$this->name}}"
                . " WHERE version_id > $after AND version_id <= $upTo AND version_id <> $except LIMIT $limit"
        );
    }

    /** The committed rows after one version, up to and including another. */
    public function versions(int $after, int $upTo = PHP_INT_MAX, int $except = 0): VersionSet
    {
        $versions = new VersionSet();
        do {
            $batch = $this->database->ids(
                "SELECT version_id FROM {{$this->name}}"
                    . " WHERE version_id > $after AND version_id <= $upTo AND version_id <> $except"
                    . ' ORDER BY version_id LIMIT ' . self::READ_BATCH
            );
            array_map($versions->append(...), $batch);
            $after = end($batch);
        } while (count($batch) === self::READ_BATCH);
        return $versions;
    }

    /** @param list<int> $entities */
    public function append(array $entities): void
    {
        $row = fn (int $id): array => [$this->column => $id];
        for ($start = 0; $start < count($entities); $start += self::READ_BATCH) {
            $this->database->insert($this->name, array_map($row, array_slice($entities, $start, self::READ_BATCH)));
        }
    }

    /** Gives rows new versions at the end of the changelog. Further columns, such as a store id, keep their values. */
    public function moveToEnd(VersionSet $versions): void
    {
        foreach ($versions->batchesBelow(PHP_INT_MAX, self::WRITE_BATCH) as $batch) {
            // INSERT ... SELECT would lock the table's auto-increment counter.
            $rows = $this->database->rows("SELECT * FROM {{$this->name}} WHERE version_id IN (?)", $batch);
            $copies = array_map(fn (array $row): array => array_diff_key($row, ['version_id' => true]), $rows);
            $this->database->insert($this->name, $copies);
            $this->delete($batch);
        }
    }

    public function deleteBelow(int $limit, VersionSet $versions): void
    {
        foreach ($versions->batchesBelow($limit, self::WRITE_BATCH) as $batch) {
            $this->delete($batch);
        }
    }

    /** @param non-empty-list<int> $versions */
    public function delete(array $versions): void
    {
        // The join looks up each row by its key. For IN or BETWEEN, the server also locks other rows and gaps.
        $list = implode(' UNION ALL ', array_map(fn (int $version): string => "SELECT $version AS id", $versions));
        $this->database->execute(
            "DELETE log FROM ($list) AS done"
                . " STRAIGHT_JOIN {{$this->name}} AS log FORCE INDEX (PRIMARY) ON log.version_id = done.id"
        );
    }
}
