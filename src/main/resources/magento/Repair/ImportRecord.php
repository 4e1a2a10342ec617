<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use IndexerCoordinator\Cron\Shop\Database;

/** What the last scheduled run has seen of Magento's import table. */
final class ImportRecord
{
    private const FLAG = 'imports';

    /**
     * @param int $counter the highest id ever given to a bunch
     * @param int $seen the highest id of a bunch that was read
     * @param array<int, OpenBunch> $open by id
     */
    public function __construct(
        public readonly int $counter,
        public readonly int $seen,
        public readonly array $open,
        public readonly int $time
    ) {
    }

    public static function load(Database $database): ?self
    {
        $stored = $database->flag(self::FLAG);
        $open = array_map(
            fn (array $bunch): OpenBunch => new OpenBunch($bunch['checked'], $bunch['age'], $bunch['digest']),
            $stored['open'] ?? []
        );
        return $stored ? new self($stored['counter'], $stored['seen'], $open, $stored['time']) : null;
    }

    public function save(Database $database): void
    {
        $database->setFlag(self::FLAG, ['open' => array_map('get_object_vars', $this->open)] + get_object_vars($this));
    }
}
