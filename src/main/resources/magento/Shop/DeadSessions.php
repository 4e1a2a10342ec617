<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Shop;

use Exception;

/**
 * Ends the database sessions of dead runs. MySQL keeps the session of a vanished server for hours, with all its locks.
 *
 * A pass marks its session with one MySQL lock for each job or group lock of its run. Only one run at a time has such
 * a lock, so any other session with that marker belongs to a run that has lost it.
 */
final class DeadSessions
{
    /** The session of the previous pass may still be closing. */
    private const CLOSING_SECONDS = 1;
    private const ROLLBACK_SECONDS = 30;

    public function __construct(private Shop $shop)
    {
    }

    /** @param array<string> $locks the run's locks, with names that are unique to its fleet */
    public function replace(array $locks): void
    {
        // MySQL's locks are shared by all databases of a server.
        $schema = $this->shop->database->value('SELECT DATABASE()', []);
        foreach ($locks as $lock) {
            $marker = 'indexer_coordinator_' . md5("$schema|$lock");
            if ($this->isTaken($marker, self::CLOSING_SECONDS)) {
                $this->endHolderOf($marker);
            }
        }
    }

    /** Takes the marker, unless another session keeps it for this long. */
    private function isTaken(string $marker, int $seconds): bool
    {
        try {
            return $this->shop->database->value("SELECT GET_LOCK('$marker', $seconds)", []) === '0';
        } catch (Exception) {
            return false; // Galera has no such locks, so a dead session holds none either.
        }
    }

    private function endHolderOf(string $marker): void
    {
        try {
            // The server finds the session itself, because a proxy would take a number for one of its own sessions.
            $this->shop->database->execute("KILL IS_USED_LOCK('$marker')");
            echo "ended the database session of an interrupted run\n";
        } catch (Exception $error) {
            // The session may have just ended by itself.
            if ($this->isTaken($marker, self::CLOSING_SECONDS)) {
                echo "cannot end the database session of an interrupted run: {$error->getMessage()}\n";
            }
            return;
        }
        if ($this->isTaken($marker, self::ROLLBACK_SECONDS)) {
            echo "that session is still rolling back its transaction\n";
        }
    }
}
