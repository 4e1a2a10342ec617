<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

use Magento\Framework\App\ResourceConnection;
use Magento\Framework\FlagManager;
use Magento\Framework\ObjectManagerInterface;

/** Magento's database. In a statement, {name} is a table name without its prefix. */
final class Database
{
    private const FLAG_PREFIX = 'indexer_coordinator_';

    private ResourceConnection $resource;
    private FlagManager $flags;

    public function __construct(ObjectManagerInterface $objects)
    {
        $this->resource = $objects->get(ResourceConnection::class);
        $this->flags = $objects->get(FlagManager::class);
    }

    /** @param list<int|string|null> $values */
    public function execute(string $sql, array $values = []): void
    {
        $this->resource->getConnection()->query($this->withTables($sql), $values);
    }

    /**
     * Selects a column of ids.
     *
     * @param array<int> $ids replace the ? in the statement, if it has one
     * @return list<int>
     */
    public function ids(string $sql, array $ids = []): array
    {
        $list = $ids ? implode(',', array_map('intval', $ids)) : 'NULL';
        $found = $this->resource->getConnection()->fetchCol(str_replace('?', $list, $this->withTables($sql)));
        return array_values(array_unique(array_map('intval', $found)));
    }

    /** @param list<int> $ids */
    public function insert(string $table, string $column, array $ids): void
    {
        foreach (array_chunk($ids, 10000) as $batch) {
            $this->resource->getConnection()->insertArray($this->resource->getTableName($table), [$column], $batch);
        }
    }

    public function hasTable(string $table): bool
    {
        return $this->resource->getConnection()->isTableExists($this->resource->getTableName($table));
    }

    /** Ends a transaction that a failed job left open. It would otherwise swallow all later writes. */
    public function rollBack(): void
    {
        $connection = $this->resource->getConnection();
        while ($connection->getTransactionLevel() > 0) {
            $connection->rollBack();
        }
    }

    /** @return array<string, mixed> a record from Magento's flag table, which all servers share */
    public function flag(string $name): array
    {
        return (array) $this->flags->getFlagData(self::FLAG_PREFIX . $name);
    }

    /** @param array<string, mixed> $value an empty value deletes the record */
    public function setFlag(string $name, array $value): void
    {
        if ($value) {
            $this->flags->saveFlag(self::FLAG_PREFIX . $name, $value);
        } else {
            $this->flags->deleteFlag(self::FLAG_PREFIX . $name);
        }
    }

    private function withTables(string $sql): string
    {
        return (string) preg_replace_callback(
            '/\{(\w+)}/',
            fn (array $name): string => $this->resource->getTableName($name[1]),
            $sql
        );
    }
}
