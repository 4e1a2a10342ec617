<?php

declare(strict_types=1);

namespace IndexerCoordinator\Fake;

use PDO;
use RuntimeException;

/** The stand-in shop's database, and the files through which a test controls and observes the fake application. */
final class Storage
{
    private PDO $database;
    /** @var list<callable> */
    private array $logProcessors = [];

    public function __construct()
    {
        $login = (require 'app/etc/env.php')['db']['connection']['default'];
        $server = str_starts_with($login['host'], '/') ? 'unix_socket' : 'host';
        $this->database = new PDO("mysql:$server={$login['host']};dbname={$login['dbname']}", $login['username']);
    }

    /**
     * @param list<mixed> $values
     * @return list<mixed> the first column
     */
    public function query(string $sql, array $values = []): array
    {
        if (self::setting('traced-statement') !== '' && str_contains($sql, self::setting('traced-statement'))) {
            self::trace('statement');
        }
        $statement = $this->database->prepare($this->checked($sql));
        $statement->execute($values);
        return $statement->fetchAll(PDO::FETCH_COLUMN);
    }

    /**
     * @param list<mixed> $values
     * @return list<array<string, mixed>>
     */
    private function rows(string $sql, array $values = []): array
    {
        $statement = $this->database->prepare($this->checked($sql));
        $statement->execute($values);
        return $statement->fetchAll(PDO::FETCH_ASSOC);
    }

    private function checked(string $sql): string
    {
        $this->faultInCaller();
        return self::setting('without-md5') === '' ? $sql : str_replace('MD5(', 'REMOVED_MD5(', $sql);
    }

    /** Injects the fault "caller" if the method in the setting "faulty-caller", as Class::method, is on the stack. */
    public function faultInCaller(): void
    {
        $caller = self::setting('faulty-caller');
        $stack = $caller === '' ? [] : debug_backtrace(DEBUG_BACKTRACE_IGNORE_ARGS);
        $methods = array_map(fn ($call) => ($call['class'] ?? '') . "::{$call['function']}", $stack);
        if (array_filter($methods, fn ($method) => str_ends_with($method, "\\$caller"))) {
            $this->fault('caller');
        }
    }

    public function resource(): Stub
    {
        return new Stub(getTableName: fn ($name) => "m2_$name", getConnection: new Stub(
            query: $this->query(...),
            fetchCol: $this->query(...),
            getTransactionLevel: fn () => (int) $this->database->inTransaction(),
            rollBack: fn () => $this->query('ROLLBACK'),
            isTableExists: fn ($table) => (bool) $this->query('SHOW TABLES LIKE ?', [$table]),
            fetchAll: $this->rows(...),
            insertMultiple: $this->insert(...),
        ));
    }

    /** @param non-empty-list<array<string, mixed>> $rows */
    private function insert(string $table, array $rows): void
    {
        $columns = implode(', ', array_keys($rows[0]));
        $tuple = '(' . implode(', ', array_fill(0, count($rows[0]), '?')) . ')';
        $tuples = implode(', ', array_fill(0, count($rows), $tuple));
        $this->query("INSERT INTO $table ($columns) VALUES $tuples", array_merge(...array_map('array_values', $rows)));
    }

    /** Stands in for Magento's logger. */
    public function logger(): Stub
    {
        return new Stub(pushProcessor: fn ($processor) => $this->logProcessors[] = $processor);
    }

    public function flags(): Stub
    {
        $row = 'FROM m2_flag WHERE flag_code = ?';
        return new Stub(
            getFlagData: fn ($code) => json_decode($this->query("SELECT flag_data $row", [$code])[0] ?? 'null', true),
            saveFlag: fn ($code, $data) => $this->query('REPLACE m2_flag VALUES (?, ?)', [$code, json_encode($data)]),
            deleteFlag: fn ($code) => $this->query("DELETE $row", [$code]),
        );
    }

    public static function trace(string $line): void
    {
        file_put_contents('var/trace', "$line\n", FILE_APPEND);
    }

    public static function setting(string $name): string
    {
        return is_file("var/$name") ? file_get_contents("var/$name") : '';
    }

    /** Injects the fault that is set for a point. Faults that start with "always" apply more than once. */
    public function fault(string $point): void
    {
        $fault = self::setting("fault-$point");
        if ($fault === 'hold' || $fault === 'pause') {
            self::trace("$fault $point");
        }
        if ($fault === 'pause') {
            self::awaitRemoval("fault-$point");
            return;
        }
        while ($fault === 'hold' && self::setting('release') === '') {
            usleep(20000);
        }
        if ($fault === 'hold' && self::setting('release') === 'once') {
            unlink('var/release');
        }
        if ($fault === '' || $fault === 'hold') {
            return;
        }
        if (!str_starts_with($fault, 'always')) {
            unlink("var/fault-$point");
        }
        if ($fault === 'slow' || $fault === 'always-slow') {
            file_put_contents('var/time', (int) self::setting('time') + 30);
            return;
        }
        if ($fault === 'logged-timeout') {
            self::trace('waited ' . $this->query('SELECT @@innodb_lock_wait_timeout')[0]);
            // Like the catalog rule indexer, which throws an exception without the cause.
            $record = ['message' => 'General error: 1205 Lock wait timeout exceeded; try restarting transaction'];
            array_map(fn ($processor) => $processor($record), $this->logProcessors);
        }
        if ($point !== 'caller') {
            $this->query('START TRANSACTION');
        }
        match ($fault) {
            'open-transaction' => null,
            'kill', 'always-kill' => posix_kill(getmypid(), SIGKILL),
            'exit', 'always-exit' => exit(0),
            'memory', 'always-memory' => self::exhaustMemory(),
            'unreachable', 'always-unreachable' => throw new RuntimeException('No alive nodes found in your cluster'),
            'deadlock', 'always-deadlock' => throw new RuntimeException('1213 Deadlock found when trying to get lock'),
            default => throw new RuntimeException("injected at $point"),
        };
    }

    /** Unlike "hold", "pause" lets a test continue each of several processes separately. */
    private static function awaitRemoval(string $setting): void
    {
        while (self::setting($setting) === 'pause') {
            usleep(20000);
        }
    }

    private static function exhaustMemory(): never
    {
        ini_set('memory_limit', '16M');
        $chain = [];
        while (true) {
            $chain = [$chain, str_repeat('x', 1000)];
        }
    }
}
