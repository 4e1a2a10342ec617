<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

use Magento\Framework\Logger\Monolog;
use Throwable;

/** Limits how long a view update waits for database locks, and tells lock conflicts from other errors. */
final class LockWaits
{
    private const TIMEOUT = '/Lock wait timeout exceeded|Could not acquire lock for index/';
    private const DEADLOCK = '/Deadlock found when trying to get lock/';

    private const SECONDS = 10;
    private const SECONDS_IF_POSTPONED = 3;
    /** One transaction usually blocks several views, so only the first of them waits long. */
    private const SECONDS_AFTER_TIMEOUT = 1;

    private bool $timedOut = false;
    private string $logged = '';

    public function __construct(private Shop $shop)
    {
        // The catalog rule indexer logs the cause, and then throws an exception without it.
        $shop->objects->get(Monolog::class)->pushProcessor(function (mixed $record): mixed {
            if (preg_match(self::TIMEOUT, $record['message']) || preg_match(self::DEADLOCK, $record['message'])) {
                $this->logged = $record['message'];
            }
            return $record;
        });
    }

    /** Call before each attempt. */
    public function limit(bool $postponed): void
    {
        $this->logged = '';
        $seconds = match (true) {
            $this->timedOut => self::SECONDS_AFTER_TIMEOUT,
            $postponed => self::SECONDS_IF_POSTPONED,
            default => self::SECONDS,
        };
        $this->shop->database->execute("SET SESSION innodb_lock_wait_timeout = $seconds, lock_wait_timeout = $seconds");
    }

    public function isTimeout(Throwable $error): bool
    {
        $timedOut = $this->matches(self::TIMEOUT, $error);
        $this->timedOut = $this->timedOut || $timedOut;
        return $timedOut;
    }

    public function isDeadlock(Throwable $error): bool
    {
        return $this->matches(self::DEADLOCK, $error);
    }

    private function matches(string $pattern, Throwable $error): bool
    {
        // A Throwable's string includes the messages of its causes. Magento_DataExporter collects them in a list.
        $errors = [$error, ...(method_exists($error, 'getErrors') ? (array) $error->getErrors() : [])];
        $causes = array_filter($errors, fn (mixed $cause): bool => $cause instanceof Throwable);
        return preg_match($pattern, $this->logged . implode("\n", $causes)) === 1;
    }
}
