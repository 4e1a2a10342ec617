<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Purge;

use IndexerCoordinator\Cron\Shop\Database;

/** The stored part of the purge journal. */
final class PurgeRecord
{
    private const FLAG = 'purge';
    /** Keeps the record far below the column's 16 MB. */
    private const MAX_TAGS = 100000;

    /** @param list<string> $tags those that the next run must purge */
    public function __construct(
        public readonly array $tags,
        public readonly int $categoriesPurgedAt,
        public readonly ?StartedUpdate $update
    ) {
    }

    public static function load(Database $database): self
    {
        $stored = $database->flag(self::FLAG);
        $update = isset($stored['view'])
            ? new StartedUpdate($stored['view'], $stored['version'], $stored['tables'] ?? [], $stored['slice'] ?? null)
            : null;
        return new self($stored['tags'] ?? [], $stored['categoriesPurgedAt'] ?? 0, $update);
    }

    public function save(Database $database): void
    {
        $tags = count($this->tags) > self::MAX_TAGS
            ? array_values(array_unique(preg_replace(CachePurger::ONE_PRODUCT, CachePurger::ALL_PRODUCTS, $this->tags)))
            : $this->tags;
        $stored = ['tags' => $tags, 'categoriesPurgedAt' => $this->categoriesPurgedAt];
        $update = array_filter((array) $this->update, fn (mixed $field): bool => $field !== null);
        $database->setFlag(self::FLAG, $stored + $update);
    }
}
