<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Shop;

use Exception;
use Magento\Framework\App\ResourceConnection;
use Magento\Framework\FlagManager;
use Magento\Framework\ObjectManagerInterface;
use RuntimeException;

/** Magento's database. In a statement, {name} is a table name without its prefix. */
final class Database
{
    /** The most ids that a record may hold. Its column has 16 MB, and MySQL may cut a longer value silently. */
    public const MAX_STORED_IDS = 500000;

    private const FLAG_PREFIX = 'indexer_coordinator_';

    private ResourceConnection $resource;
    private FlagManager $flags;
    private ?bool $hasMd5 = null;

    public function __construct(ObjectManagerInterface $objects)
    {
        $this->resource = $objects->get(ResourceConnection::class);
        $this->flags = $objects->get(FlagManager::class);
    }

    /** @param list<int|string|null> $values */
    public function execute(string $sql, array $values = []): void
    {
        $this->requireWritable();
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
        return array_map('intval', $this->resource->getConnection()->fetchCol($this->withIds($sql, $ids)));
    }

    /**
     * @param array<int> $ids replace the ? in the statement
     * @return list<array<string, mixed>>
     */
    public function rows(string $sql, array $ids): array
    {
        return $this->resource->getConnection()->fetchAll($this->withIds($sql, $ids));
    }

    /**
     * @param list<int|string> $values
     * @return string the first column of the first row; empty if there is none
     */
    public function value(string $sql, array $values): string
    {
        return (string) ($this->column($sql, $values)[0] ?? '');
    }

    /**
     * @param list<int|string> $values
     * @return list<mixed>
     */
    public function column(string $sql, array $values): array
    {
        return $this->resource->getConnection()->fetchCol($this->withTables($sql), $values);
    }

    /** @param list<array<string, mixed>> $rows all with the same columns */
    public function insert(string $table, array $rows): void
    {
        foreach (array_chunk($rows, 10000) as $batch) {
            $this->requireWritable();
            $this->resource->getConnection()->insertMultiple($this->tableName($table), $batch);
        }
    }

    /** Adds the table prefix. Magento also abbreviates a name that would be too long. */
    public function tableName(string $table): string
    {
        return $this->resource->getTableName($table);
    }

    /** @return list<string> the full names of the tables that start with the given text */
    public function tablesStartingWith(string $start): array
    {
        return $this->resource->getConnection()->fetchCol('SHOW TABLES LIKE ?', [addcslashes($start, '_%') . '%']);
    }

    public function hasTable(string $table): bool
    {
        return $this->resource->getConnection()->isTableExists($this->tableName($table));
    }

    /** An SQL expression for a 32-bit checksum. It keeps MD5 where possible, because stored checksums have used it. */
    public function checksum(string $text): string
    {
        try {
            $this->hasMd5 ??= $this->value("SELECT MD5('')", []) !== '';
        } catch (Exception $error) {
            // MySQL 9.6 takes it for a stored function that is missing (1305), or that the user may not run (1370).
            $this->hasMd5 = preg_match('/\b(1305|1370)\b/', $error->getMessage()) ? false : throw $error;
        }
        return $this->hasMd5 ? "CRC32(MD5($text))" : "CRC32(SHA2($text, 256))";
    }

    public function isInTransaction(): bool
    {
        return $this->resource->getConnection()->getTransactionLevel() > 0;
    }

    /** Ends a transaction that a failed job left open. It would otherwise swallow all later writes. */
    public function rollBack(): void
    {
        while ($this->isInTransaction()) {
            $this->resource->getConnection()->rollBack();
        }
    }

    /** @return array<string, mixed> a record from Magento's flag table, which all servers share */
    public function flag(string $name): array
    {
        return (array) $this->flags->getFlagData(self::FLAG_PREFIX . $name);
    }

    /** @return array<string, array<string, mixed>> the records by the rest of their name */
    public function flagsStartingWith(string $start): array
    {
        $prefix = self::FLAG_PREFIX . $start;
        $pattern = addcslashes($prefix, '_') . '%';
        $records = [];
        $sql = $this->withTables('SELECT flag_code, flag_data FROM {flag} WHERE flag_code LIKE ?');
        foreach ($this->resource->getConnection()->fetchAll($sql, [$pattern]) as $row) {
            $record = json_decode($row['flag_data'] ?: 'null', true, flags: JSON_THROW_ON_ERROR);
            $records[substr($row['flag_code'], strlen($prefix))] = (array) $record;
        }
        return $records;
    }

    /** @param array<string, mixed> $value an empty value deletes the record */
    public function setFlag(string $name, array $value): void
    {
        $this->requireWritable();
        if ($value) {
            $this->flags->saveFlag(self::FLAG_PREFIX . $name, $value);
        } else {
            $this->flags->deleteFlag(self::FLAG_PREFIX . $name);
        }
    }

    /** Deletes a record, unless another process has replaced it with one that lacks this text. */
    public function deleteFlagContaining(string $name, string $text): void
    {
        $sql = 'DELETE FROM {flag} WHERE flag_code = ? AND INSTR(flag_data, ?)';
        $this->execute($sql, [self::FLAG_PREFIX . $name, $text]);
    }

    /**
     * Replaces a record under the same condition.
     *
     * @param array<string, mixed> $value
     */
    public function replaceFlagContaining(string $name, string $text, array $value): void
    {
        $sql = 'UPDATE {flag} SET flag_data = ? WHERE flag_code = ? AND INSTR(flag_data, ?)';
        $this->execute($sql, [json_encode($value, JSON_THROW_ON_ERROR), self::FLAG_PREFIX . $name, $text]);
    }

    public function forbidWrites(): void
    {
        $this->resource->getConnection()->query('SET SESSION TRANSACTION READ ONLY');
    }

    /** MySQL lets an account with CONNECTION_ADMIN or SUPER write to a demoted primary, which breaks replication. */
    private function requireWritable(): void
    {
        try {
            // FOR UPDATE makes a read-splitting proxy ask the primary.
            $readOnly = $this->value('SELECT @@global.read_only FOR UPDATE', []);
        } catch (Exception) {
            return;
        }
        if (in_array($readOnly, ['1', 'ON', 'NO_LOCK', 'NO_LOCK_NO_ADMIN'], true)) {
            throw new RuntimeException('MySQL has read_only set. Point app/etc/env.php at the primary.');
        }
    }

    /** @param array<int> $ids */
    private function withIds(string $sql, array $ids): string
    {
        return str_replace('?', $ids ? implode(',', array_map('intval', $ids)) : 'NULL', $this->withTables($sql));
    }

    private function withTables(string $sql): string
    {
        return (string) preg_replace_callback(
            '/\{(\w+)}/',
            fn (array $name): string => $this->tableName($name[1]),
            $sql
        );
    }
}
