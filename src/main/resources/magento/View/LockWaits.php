<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\View;

use IndexerCoordinator\Cron\Shop\Hooks;
use IndexerCoordinator\Cron\Shop\Shop;
use IndexerCoordinator\Cron\Slice\RunState;
use Magento\Framework\Logger\Monolog;
use Throwable;

/** Limits how long a view update waits for database locks, and tells lock conflicts from other errors. */
final class LockWaits
{
    private const TIMEOUT = '/Lock wait timeout exceeded|Could not acquire lock for index/';
    private const DEADLOCK = '/Deadlock found when trying to get lock/';

    private const FULL_WAIT = 10;
    private const SHORT_WAIT = 3;
    /** After this many seconds, a postponed view gets the full wait again. A busy shop could otherwise starve it. */
    private const SHORT_WAIT_PERIOD = 300;

    private string $logged = '';

    public function __construct(private Shop $shop, private RunState $state)
    {
        $this->setTimeout(self::FULL_WAIT);
        // The catalog rule indexer logs the cause, and then throws an exception without it.
        $processor = function (mixed $record): mixed {
            if (preg_match(self::TIMEOUT, $record['message']) || preg_match(self::DEADLOCK, $record['message'])) {
                $this->logged = $record['message'];
            }
            return $record;
        };
        Hooks::attempt('log of lock waits', fn () => $shop->objects->get(Monolog::class)->pushProcessor($processor));
    }

    /** Runs one attempt at a view. A timeout shortens the waits of later attempts. */
    public function limit(?int $postponedSince, callable $attempt): void
    {
        $this->logged = '';
        $this->setTimeout(match (true) {
            // One transaction usually blocks several views, so only the first waits long. MySQL raises 0 to 1.
            $this->state->lockTimedOut => $postponedSince === null ? 1 : 0,
            $postponedSince === null => self::FULL_WAIT,
            $this->shop->now() - $postponedSince < self::SHORT_WAIT_PERIOD => self::SHORT_WAIT,
            default => self::FULL_WAIT,
        });
        try {
            $attempt();
        } catch (Throwable $error) {
            if ($this->isTimeout($error)) {
                $this->state->lockTimedOut = true;
            }
            throw $error;
        } finally {
            $this->setTimeout(self::FULL_WAIT);
        }
    }

    public function isTimeout(Throwable $error): bool
    {
        return $this->matches(self::TIMEOUT, $error);
    }

    public function isDeadlock(Throwable $error): bool
    {
        return $this->matches(self::DEADLOCK, $error);
    }

    public function isConflict(Throwable $error): bool
    {
        return $this->isTimeout($error) || $this->isDeadlock($error);
    }

    private function setTimeout(int $seconds): void
    {
        $this->shop->database->execute("SET SESSION innodb_lock_wait_timeout = $seconds, lock_wait_timeout = $seconds");
    }

    private function matches(string $pattern, Throwable $error): bool
    {
        return preg_match($pattern, $this->logged . Shop::fullText($error)) === 1;
    }
}
