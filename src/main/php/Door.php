<?php
declare(strict_types=1);

namespace IndexerCoordinator\Locks;

use Psr\Log\LoggerInterface;

/**
 * Locks of the coordinator. Each has a connection to the node on this host and lasts as long as that, so it is free in the moment in which
 * this process ends, however it ends. A forked child keeps what it has inherited from being free, but cannot free it.
 */
class Door
{
    /** Seconds within which a node answers; if it does not, it is not asked again for a while. */
    private const PATIENCE = 2;
    private const REST = 10;
    /** Seconds beyond the requested wait. The node may first give an earlier waiter its turn. */
    private const GRANT_MARGIN = 5;
    /** Seconds. A release may have to wait for a slow lock store. */
    private const UNLOCK_TIMEOUT = 10;
    private const ENDLESS = 366 * 86400;

    /** @var array<string, Connection> by the name that each holds */
    private array $held = [];
    /** @var array<string, Connection> connections that hold no lock, by the name they last held */
    private array $idle = [];
    private int $process = 0;
    private float $silentUntil = 0;
    private bool $warnedOfRestarts = false;

    public function __construct(private Settings $settings, private LoggerInterface $logger)
    {
    }

    /** Waits for a lock, for so many seconds, without end if negative. Null: no node responds. */
    public function lock(string $name, int $timeout): ?bool
    {
        $connection = $this->has($name) ? $this->held[$name] : $this->idle($name);
        $this->idle = array_filter($this->idle, fn (Connection $idle) => $idle !== $connection);
        $answer = $this->ask($connection, "lock $timeout " . $this->word($name), $timeout < 0 ? self::ENDLESS : $timeout + self::GRANT_MARGIN);
        $connection->holds = str_starts_with($answer ?? '', 'ok');
        unset($this->held[$name]);
        if ($connection->holds) {
            $this->held[$name] = $connection;
            if (!$connection->survivesRestart && !$this->warnedOfRestarts) {
                $this->warnedOfRestarts = true;
                $this->warn('the node cannot monitor this process, so its locks will not survive a node restart');
            }
            return true;
        }
        $this->idle[$name] = $connection;
        if ($answer === null) {
            $connection->close();
            return null;
        }
        return false;
    }

    /** Whether this process has got the lock and has not freed it. */
    public function has(string $name): bool
    {
        return $this->process === getmypid() && isset($this->held[$name]);
    }

    /** Asks whether this process has the lock still: before what must not happen twice. */
    public function holds(string $name): bool
    {
        return $this->has($name) && str_starts_with($this->ask($this->held[$name], 'held', self::PATIENCE) ?? '', 'ok');
    }

    /** Returns once the lock is free. False if this process did not hold it, or the node did not confirm. */
    public function unlock(string $name): bool
    {
        if (!$this->has($name)) {
            return false;
        }
        $connection = $this->held[$name];
        unset($this->held[$name]);
        $this->idle[$name] = $connection;
        $answer = $this->ask($connection, 'unlock', self::UNLOCK_TIMEOUT);
        $connection->holds = false;
        if ($answer === null) {
            $connection->close();
        }
        return $answer === 'ok';
    }

    /** Whether anybody has the lock. Null: no node responds. */
    public function isLocked(string $name): ?bool
    {
        $answer = $this->ask($this->idle($name), 'status ' . $this->word($name), self::PATIENCE);
        return $answer !== null && str_starts_with($answer, 'ok ') ? str_contains($answer, '"held":true') : null;
    }

    /** How all jobs and locks are, a line each, for people. Null: no node responds. */
    public function page(): ?string
    {
        $answer = $this->ask($this->idle(), 'page plain', 5 * self::PATIENCE);
        return $answer !== null && str_starts_with($answer, 'ok ') ? strtr(substr($answer, 3), "\t", PHP_EOL) : null;
    }

    private function idle(string $name = ''): Connection
    {
        $this->forgetParent();
        return $this->idle[$name] ?? (reset($this->idle) ?: $this->idle[$name] = new Connection($this->settings->socket()));
    }

    /** A forked child has what it has inherited, and must not use it. */
    private function forgetParent(): void
    {
        if ($this->process !== getmypid()) {
            $this->held = [];
            $this->idle = [];
            $this->process = getmypid();
        }
    }

    private function ask(Connection $connection, string $line, int $patience): ?string
    {
        if (!$connection->holds && microtime(true) < $this->silentUntil) {
            return null;
        }
        $answer = $connection->ask($line, $patience);
        if ($answer === null || str_starts_with($answer, 'silent')) {
            $this->silentUntil = microtime(true) + self::REST;
            $this->log($line, $answer === null ? $connection->error : substr($answer, strlen('silent ')));
            return null;
        }
        if (str_starts_with($answer, 'error')) {
            $this->log($line, $answer);
        }
        return $answer;
    }

    private function log(string $request, string $reason): void
    {
        $this->warn(sprintf(
            '"%s" failed on %s: %s. %s',
            $request,
            $this->settings->socket(),
            $reason,
            $this->settings->withOwn()
                ? "The shop's own lock provider still applies."
                : 'Cron jobs and consumers cannot start on this server.'
        ));
    }

    private function warn(string $text): void
    {
        $this->logger->warning("indexer-coordinator: $text");
    }

    /** The coordinator takes printable names without blanks; others go by their MD5 sum. */
    private function word(string $name): string
    {
        return preg_match('/^[!-~]{1,128}$/', $name) ? $name : md5($name);
    }
}
