<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

/** A bunch of imported rows whose products have not been queued for the last time. */
final class OpenBunch
{
    /** The age at which an unfinished bunch is first examined. This is repeated whenever its age has doubled. */
    private const FIRST_EXAMINATION = 60;

    /**
     * @param int $checked when Magento checked the file; its import began no earlier
     * @param int $age the seconds after that at which it is examined next
     * @param string $digest what the import had written at the last examination
     */
    public function __construct(
        public readonly int $checked,
        public int $age = self::FIRST_EXAMINATION,
        public string $digest = ''
    ) {
    }

    /** Returns whether an examination is due, and if so schedules the next. */
    public function takeExamination(int $now): bool
    {
        if ($now - $this->checked < $this->age) {
            return false;
        }
        $this->age = 2 * ($now - $this->checked);
        return true;
    }
}
