<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Storefront;

use IndexerCoordinator\Check\Nodes;
use IndexerCoordinator\Check\Options;
use IndexerCoordinator\Check\PurgeLog;
use IndexerCoordinator\Check\TestShop;
use IndexerCoordinator\Check\Varnish;

/** Runs the selected parts of the storefront check, with each of the selected settings of the nodes. */
final class Parts
{
    private const PARTS = ['faults', 'changes', 'mixed', 'prices'];

    /** @var list<string> */
    private array $parts;
    /** @var list<string>|null */
    private ?array $caches;
    /** @var array<string, Indexing> by the name of their settings */
    private array $nodeSides = [];

    public function __construct(
        private TestShop $shop,
        Nodes $nodes,
        private PurgeLog $purges,
        private Varnish $varnish
    ) {
        $this->parts = Options::someOf('PARTS', self::PARTS) ?? ['faults', 'changes', 'mixed'];
        $this->caches = Options::someOf('CACHES', [PageCache::BUILT_IN, PageCache::VARNISH]);
        $settings = Options::someOf('SETTINGS', array_keys(Nodes::SETTINGS)) ?? ['recommended', 'economical'];
        foreach ($settings as $name) {
            $this->nodeSides[$name] = new NodeIndexing($shop, $nodes, Nodes::SETTINGS[$name]);
        }
    }

    public function run(): bool
    {
        $this->shop->configure(['probe/job/schedule' => '']);
        $cache = new PageCache($this->shop, $this->varnish);
        $passed = true;
        foreach ($this->parts as $part) {
            if ($part === 'faults') {
                $passed = (new Comparison($this->shop, $cache, $this->caches))->run($this->nodeSides) && $passed;
                continue;
            }
            foreach ($this->caches ?? [PageCache::VARNISH] as $type) {
                $passed = $this->runBehind($cache, $type, $part) && $passed;
            }
        }
        return $passed;
    }

    private function runBehind(PageCache $cache, string $type, string $part): bool
    {
        if ($part === 'changes') {
            return (new RandomChanges($this->shop, $cache, $type))->run($this->nodeSides);
        }
        $sides = ['cron' => new CronIndexing($this->shop)] + $this->nodeSides;
        return (new LoadComparison($this->shop, $cache, $type, $this->purges))->run($part, $sides);
    }
}
