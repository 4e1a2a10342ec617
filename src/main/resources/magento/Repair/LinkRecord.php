<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use IndexerCoordinator\Cron\Shop\Database;

/** When the links between products were last compared, and whether that is due again. */
final class LinkRecord
{
    private const FLAG = 'links_state';

    public bool $due;
    /** The links of the parents that were saved before this time are known. Null before the first comparison. */
    public ?int $time;
    /** The highest product id at the last comparison. */
    public ?int $newest;
    /** The highest ids of links at the last comparison. */
    public string $lastLinks;
    /** Whether the comparison before it saw the same ids. A link with a lower id may commit late. */
    public bool $confirmed;

    public function __construct(private Database $database)
    {
        $stored = $database->flag(self::FLAG);
        $this->due = $stored['due'] ?? true;
        $this->time = $stored['time'] ?? null;
        $this->newest = $stored['newest'] ?? null;
        $this->lastLinks = $stored['lastLinks'] ?? '';
        $this->confirmed = $stored['confirmed'] ?? true;
    }

    public function save(): void
    {
        $this->database->setFlag(self::FLAG, array_diff_key(get_object_vars($this), ['database' => true]));
    }
}
