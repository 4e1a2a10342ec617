<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

use Magento\Framework\Indexer\ConfigInterface;

/** Limits Magento's reindex job to one indexer and the indexers that share its index. */
final class SelectedIndexers implements ConfigInterface
{
    /** @param array<string, array<string, mixed>> $all */
    public function __construct(private array $all, private string $selected)
    {
    }

    /** @return array<string, array<string, mixed>> */
    public function getIndexers(): array
    {
        $shared = $this->all[$this->selected]['shared_index'] ?? null;
        return $shared
            ? array_filter($this->all, fn (array $indexer): bool => ($indexer['shared_index'] ?? null) === $shared)
            : [$this->selected => $this->all[$this->selected]];
    }

    /** @return array<string, mixed> */
    public function getIndexer(mixed $indexerId): array
    {
        return $this->all[$indexerId] ?? [];
    }
}
