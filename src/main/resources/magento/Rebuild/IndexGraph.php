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

    public function __construct(private Shop $shop)
    {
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
        $own = $this->shop->sharingIndex($id);
        $found = $own;
        for ($next = 0; $next < count($found); $next++) {
            foreach ($this->directSourcesOf($found[$next]) as $source) {
                array_push($found, ...array_diff($this->shop->sharingIndex($source), $found));
            }
        }
        return array_slice($found, count($own));
    }

    /**
     * Leaves out the sources that come later in Magento's order. A clean rebuild does not wait for those either, and
     * they could close a cycle.
     *
     * @return array<string>
     */
    private function directSourcesOf(string $id): array
    {
        $order = array_keys($this->shop->indexers());
        $earlier = array_slice($order, 0, (int) array_search($this->shop->sharingIndex($id)[0], $order, true));
        $declared = $this->shop->objects->get(DependencyInfoProviderInterface::class)->getIndexerIdsToRunBefore($id);
        $direct = array_intersect([...$declared, ...Views::UNDECLARED_SOURCES[$id] ?? []], $order);
        return array_intersect(array_merge(...array_map($this->shop->sharingIndex(...), $direct)), $earlier);
    }
}
