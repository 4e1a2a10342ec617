<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Rebuild;

use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Shop\Shop;
use Magento\Framework\Indexer\Config\DependencyInfoProviderInterface;

/** Which indexes are built from which, directly or not. Indexers that share an index have the same relatives. */
final class IndexGraph
{
    /** @var array<string, list<string>> */
    private array $sources = [];

    /** @param array<string, list<string>> $undeclared by indexer, further sources */
    private function __construct(private Shop $shop, private array $undeclared)
    {
    }

    /** The dependencies that Magento's order of indexers respects. */
    public static function declared(Shop $shop): self
    {
        return new self($shop, []);
    }

    /** Also those that Magento does not declare. */
    public static function complete(Shop $shop): self
    {
        return new self($shop, Views::UNDECLARED_SOURCES);
    }

    /** @return list<string> */
    public function sourcesOf(string $id): array
    {
        return $this->sources[$id] ??= $this->findSources($id);
    }

    /** @return list<string> */
    public function dependentsOf(string $id): array
    {
        $reads = fn (string $other): bool => in_array($id, $this->sourcesOf($other), true);
        return array_values(array_filter(array_keys($this->shop->indexers()), $reads));
    }

    /** @return list<string> */
    private function findSources(string $id): array
    {
        $dependencies = $this->shop->objects->get(DependencyInfoProviderInterface::class);
        $enabled = array_keys($this->shop->indexers());
        $own = $this->shop->sharingIndex($id);
        $found = $own;
        for ($next = 0; $next < count($found); $next++) {
            $reader = $found[$next];
            $direct = [...$dependencies->getIndexerIdsToRunBefore($reader), ...$this->undeclared[$reader] ?? []];
            foreach (array_intersect($direct, $enabled) as $source) {
                array_push($found, ...array_diff($this->shop->sharingIndex($source), $found));
            }
        }
        return array_slice($found, count($own));
    }
}
