<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Changelog;

use IndexerCoordinator\Cron\Catalog\Ids;
use IndexerCoordinator\Cron\Shop\Database;
use Magento\Framework\Mview\ViewInterface;

/** The rows of a view's changelog. No statement here waits for an uncommitted row, or makes a writer wait. */
final class ChangelogTable
{
    private const READ_BATCH = 50000;
    private const WRITE_BATCH = 500;

    /** The time of the lookups that read a whole backlog, because a changelog has no index on its entities. */
    public static float $scanSeconds = 0.0;

    public readonly string $name;
    private string $column;
    private OwnRows $ownRows;

    public function __construct(private Database $database, ViewInterface $view)
    {
        $this->name = $view->getChangelog()->getName();
        $this->column = $view->getChangelog()->getColumnName();
        $this->ownRows = new OwnRows($database, $this->name);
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
        $sql = "SELECT DISTINCT $this->column FROM {{$this->name}}"
            . " WHERE version_id > $after AND version_id <= $upTo AND version_id <> $except LIMIT $limit";
        return self::scan(fn (): array => $this->database->ids($sql));
    }

    /** The number of entities in the rows that entities() reads. It stops reading at the limit. */
    public function count(int $after, int $upTo = PHP_INT_MAX, int $except = 0, int $limit = PHP_INT_MAX): int
    {
        $rows = "{{$this->name}} WHERE version_id > $after AND version_id <= $upTo AND version_id <> $except";
        return $this->database->ids($limit === PHP_INT_MAX
            ? "SELECT COUNT(DISTINCT $this->column) FROM $rows"
            : "SELECT COUNT(*) FROM (SELECT DISTINCT $this->column FROM $rows LIMIT $limit) AS found")[0];
    }

    public function exceeds(int $entities, int $after, int $except = 0): bool
    {
        return $this->count($after, except: $except, limit: $entities + 1) > $entities;
    }

    /**
     * Reads less than entities() if there is a backlog.
     *
     * @param list<int> $entities
     * @return list<int> those of them that have a row after the version
     */
    public function among(array $entities, int $after, int $except = 0): array
    {
        if (count($entities) > self::READ_BATCH) {
            return Ids::common($this->entities($after, except: $except), $entities);
        }
        $sql = "SELECT DISTINCT $this->column FROM {{$this->name}}"
            . " WHERE version_id > $after AND version_id <> $except AND $this->column IN (?)";
        return $entities ? self::scan(fn (): array => $this->database->ids($sql, $entities)) : [];
    }

    /** @param list<int> $entities the slice has those of them that have a row after the version */
    public function slice(array $entities, int $after, int $upTo = PHP_INT_MAX): Slice
    {
        [$found, $versions] = [[], new VersionSet()];
        do {
            $condition = "version_id > $after AND version_id <= $upTo AND $this->column IN (?)";
            $rows = self::scan(fn (): array => $this->page($condition, 'ASC', self::READ_BATCH, $entities));
            array_map($versions->append(...), array_keys($rows));
            $found += array_flip(array_unique($rows));
            $after = array_key_last($rows);
        } while (count($rows) === self::READ_BATCH);
        return new Slice(array_keys($found), $versions, array_values($found));
    }

    /**
     * @param list<int>|null $entities null for all
     * @return array<int, int> by entity, its number of rows among those that entities() reads
     */
    public function rowCounts(?array $entities, int $after, int $upTo = PHP_INT_MAX, int $except = 0): array
    {
        $filter = "version_id <= $upTo AND version_id <> $except";
        if ($entities !== null) {
            $filter .= " AND $this->column IN (?)";
        }
        $counts = [];
        do {
            $rows = $this->page("version_id > $after AND $filter", 'ASC', self::READ_BATCH, $entities ?? []);
            foreach ($rows as $entity) {
                $counts[$entity] = ($counts[$entity] ?? 0) + 1;
            }
            $after = array_key_last($rows);
        } while (count($rows) === self::READ_BATCH);
        return $counts;
    }

    /** @return list<int> the entities of the first rows after a version */
    public function oldest(int $after, int $count): array
    {
        return $this->firstEntities($count, 'ASC', fn (?int $last): string => 'version_id > ' . ($last ?? $after));
    }

    /** @return list<int> the entities of the last rows after a version, except for the rows that we have queued */
    public function newest(int $after, int $count = PHP_INT_MAX, bool $shopOnly = false): array
    {
        $new = "version_id > $after AND {$this->ownRows->exclusion(withSmallRanges: $shopOnly)}";
        $condition = fn (?int $last): string => $last === null ? $new : "$new AND version_id < $last";
        return $this->firstEntities($count, 'DESC', $condition);
    }

    /** The highest version that the view may have once these rows are indexed. No other row lies in between. */
    public function versionAfter(int $version, VersionSet $rows): int
    {
        foreach ($rows->batchesBelow(PHP_INT_MAX, self::READ_BATCH) as $batch) {
            $next = array_keys($this->page("version_id > $version", 'ASC', count($batch)));
            foreach ($batch as $index => $indexed) {
                if (($next[$index] ?? null) !== $indexed) {
                    return $version;
                }
                $version = $indexed;
            }
        }
        return $version;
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

    /** Like versions(), but reads only one batch of a backlog. */
    public function firstVersions(int $after, int $upTo): VersionSet
    {
        $versions = new VersionSet();
        $rows = $this->page("version_id > $after AND version_id <= $upTo", 'ASC', self::READ_BATCH);
        array_map($versions->append(...), array_keys($rows));
        return $versions;
    }

    /** @param list<int> $entities */
    public function append(array $entities): void
    {
        $row = fn (int $id): array => [$this->column => $id];
        $this->ownRows->write($this, count($entities), function () use ($entities, $row): void {
            for ($start = 0; $start < count($entities); $start += self::READ_BATCH) {
                $batch = array_slice($entities, $start, self::READ_BATCH);
                $this->database->insert($this->name, array_map($row, $batch));
            }
        });
    }

    /** Gives rows new versions at the end of the changelog. Further columns, such as a store id, keep their values. */
    public function moveToEnd(VersionSet $versions): void
    {
        $this->ownRows->write($this, $versions->count(), function () use ($versions): void {
            foreach ($versions->batchesBelow(PHP_INT_MAX, self::WRITE_BATCH) as $batch) {
                // INSERT ... SELECT would lock the table's auto-increment counter.
                $rows = $this->database->rows("SELECT * FROM {{$this->name}} WHERE version_id IN (?)", $batch);
                $copies = array_map(fn (array $row): array => array_diff_key($row, ['version_id' => true]), $rows);
                $this->database->insert($this->name, $copies);
                $this->delete($batch);
            }
        });
    }

    public function deleteBelow(int $limit, VersionSet $versions, int $except): void
    {
        foreach ($versions->batchesBelow($limit, self::WRITE_BATCH) as $batch) {
            if ($batch = Ids::without($batch, [$except])) {
                $this->delete($batch);
            }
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

    /**
     * @param callable(): array<int> $query
     * @return array<int>
     */
    private static function scan(callable $query): array
    {
        $started = microtime(true);
        $result = $query();
        self::$scanSeconds += microtime(true) - $started;
        return $result;
    }

    /**
     * @param callable(?int): string $condition selects the rows that follow the last version read, if there is one
     * @return list<int>
     */
    private function firstEntities(int $count, string $order, callable $condition): array
    {
        [$found, $last] = [[], null];
        // An entity can have any number of rows.
        for ($size = $count; count($found) < $count; $size *= 4) {
            $size = min($size, self::READ_BATCH);
            $rows = $this->page($condition($last), $order, $size);
            $found += array_flip($rows);
            $last = array_key_last($rows);
            if (count($rows) < $size) {
                break;
            }
        }
        return array_slice(array_keys($found), 0, $count);
    }

    /**
     * @param list<int> $ids replace the ? in the condition
     * @return array<int, int> the entity by version
     */
    private function page(string $condition, string $order, int $size, array $ids = []): array
    {
        $sql = "SELECT version_id, $this->column AS entity FROM {{$this->name}}"
            . " WHERE $condition ORDER BY version_id $order LIMIT $size";
        return array_map('intval', array_column($this->database->rows($sql, $ids), 'entity', 'version_id'));
    }
}
