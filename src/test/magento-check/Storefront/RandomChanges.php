<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Storefront;

use IndexerCoordinator\Check\Options;
use IndexerCoordinator\Check\TestShop;

/** Makes seeded changes through Magento's services while pages are visited, and looks for stale pages. */
final class RandomChanges
{
    private const CHANGES = 200;
    /** The pages are compared this often, because a later purge would hide a missing one. */
    private const BATCH = 4;

    public function __construct(private TestShop $shop, private PageCache $cache, private string $cacheType)
    {
    }

    /** @param array<string, Indexing> $sides by name */
    public function run(array $sides): bool
    {
        $stale = 0;
        foreach ($sides as $name => $side) {
            echo gmdate('H:i:s'), " changes, $this->cacheType, $name\n";
            $stale += $this->countStale($side);
            $side->stop();
        }
        return $stale === 0;
    }

    private function countStale(Indexing $side): int
    {
        $shelves = new Shelves($this->shop);
        $this->shop->rebuild();
        $side->reset();
        $this->cache->reset($this->cacheType);
        $pages = $shelves->pages();
        $digests = array_map($this->cache->digest(...), $pages);
        mt_srand(Options::number('SEED', 1));
        $stale = $kept = 0;
        for ($made = 0; $made < self::CHANGES; $made += self::BATCH) {
            $calls = [];
            while (count($calls) < self::BATCH) {
                $calls[] = $shelves->nextChange();
                $this->shop->call(end($calls));
                // Whatever the save has purged is cached again, usually before it is indexed.
                array_map($this->cache->digest(...), $pages);
            }
            $side->reset();
            [$earlier, $digests] = [$digests, array_map($this->cache->digest(...), $pages)];
            $kept += count(array_intersect_assoc($earlier, $digests));
            foreach ($this->cache->staleAmong($pages) as $name => $difference) {
                $stale++;
                echo "  STALE: $name, after ", json_encode($calls), "\n$difference";
                $this->cache->reset($this->cacheType);
            }
        }
        $compared = count($pages) * self::CHANGES / self::BATCH;
        printf("  %d changes, %d pages compared, %d of them not purged, %d stale\n", $made, $compared, $kept, $stale);
        return $stale;
    }
}
