<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use IndexerCoordinator\Cron\Shop\Database;

/** When the links between products were last compared, and whether that is due again. */
final class LinkRecord
{
    private const FLAG = 'links_state';

    public bool $due;
    /** Null before the first comparison. */
    public ?int $time;
    /** The highest product id at that time. */
    public ?int $newest;

    public function __construct(private Database $database)
    {
        $stored = $database->flag(self::FLAG);
        $this->due = $stored['due'] ?? true;
        $this->time = $stored['time'] ?? null;
        $this->newest = $stored['newest'] ?? null;
    }

    public function save(): void
    {
        $this->database->setFlag(self::FLAG, ['due' => $this->due, 'time' => $this->time, 'newest' => $this->newest]);
    }
}
