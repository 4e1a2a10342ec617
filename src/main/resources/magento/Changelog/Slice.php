<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Changelog;

/** The part of a view's backlog that one update indexes. */
final class Slice
{
    /**
     * @param list<int> $entities
     * @param VersionSet $rows their rows, as committed before the update
     * @param list<int> $firstRows the lowest version of each entity
     */
    public function __construct(
        public readonly array $entities,
        public readonly VersionSet $rows,
        public readonly array $firstRows = []
    ) {
    }
}
