<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Purge;

/** The view update that a run has begun. It stays in the record if the run is killed. */
final class StartedUpdate
{
    /**
     * @param int $version the view's version before the update
     * @param list<string> $tables the walker tables that existed before the update
     * @param list<int>|null $slice the entities of the update, unless it takes all pending ones
     */
    public function __construct(
        public readonly string $view,
        public readonly int $version,
        public readonly array $tables,
        public readonly ?array $slice
    ) {
    }
}
