<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Rebuild;

use Magento\Framework\Indexer\ConfigInterface;

/** Limits Magento's reindex job to some indexers. */
final class SelectedIndexers implements ConfigInterface
{
    /**
     * @param array<string, array<string, mixed>> $all
     * @param list<string> $selected
     */
    public function __construct(private array $all, private array $selected)
    {
    }

    /** @return array<string, array<string, mixed>> */
    public function getIndexers(): array
    {
        return array_intersect_key($this->all, array_flip($this->selected));
    }

    /** @return array<string, mixed> */
    public function getIndexer(mixed $indexerId): array
    {
        return $this->all[$indexerId] ?? [];
    }
}
