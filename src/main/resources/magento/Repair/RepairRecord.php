<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use IndexerCoordinator\Cron\Shop\Database;

/** The products whose repair is still to be repeated. */
final class RepairRecord
{
    /** @var list<int> those that were added since the last scheduled run */
    public array $recent;
    /** @var list<int> those that were added before it */
    public array $earlier;

    public function __construct(private Database $database, private string $flag)
    {
        $stored = $database->flag($flag);
        $this->recent = $stored['ids'] ?? [];
        $this->earlier = $stored['earlier'] ?? [];
    }

    public function save(): void
    {
        $this->database->setFlag($this->flag, array_filter(['ids' => $this->recent, 'earlier' => $this->earlier]));
    }
}
