<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Storefront;

use IndexerCoordinator\Check\Nodes;
use IndexerCoordinator\Check\TestShop;
use IndexerCoordinator\Check\Varnish;
use RuntimeException;

/** Compares the pages that customers see during and after faults, under Magento's cron and under the nodes. */
final class Comparison
{
    /** @var array<string, array{Fault, string}> the fault and cache of each trial, by name */
    private array $trials = [];
    /** @var array<string, Content> by page name */
    private array $expected;
    private Assortment $assortment;
    private PageCache $cache;
    private FaultInjector $injector;

    public function __construct(private TestShop $shop, private Nodes $nodes, Varnish $varnish)
    {
        $caches = self::selected('CACHES', [PageCache::BUILT_IN, PageCache::VARNISH]);
        $faults = array_column(Fault::cases(), 'value');
        foreach (self::selected('FAULTS', $faults) ?? $faults as $name) {
            $fault = Fault::from($name);
            foreach ($caches ?? $fault->defaultCaches() as $cache) {
                $this->trials["$name, $cache"] = [$fault, $cache];
            }
        }
        $this->assortment = new Assortment($shop);
        $this->cache = new PageCache($shop, $varnish);
    }

    public function run(): bool
    {
        $this->shop->configure(['probe/job/schedule' => '']);
        $this->assortment->import();
        $this->shop->rebuild();
        $cron = new CronIndexing($this->shop);
        $this->expected = $this->renderChanges($cron);
        $this->injector = new FaultInjector($this->shop, $this->cache, $this->assortment->unchangedListing());

        $report = new Report();
        $this->runTrials('cron', $cron, $report->addCron(...));
        // Frees the views in which cron has died.
        $cron->reset();
        $this->runTrials('nodes', new NodeIndexing($this->shop, $this->nodes), $report->addNodes(...));
        $this->nodes->stop();
        echo "bounds: under the nodes, no page is worse than under cron during a fault, or wrong afterwards\n";
        return $report->hasPassed();
    }

    /** @return array<string, Content> the pages after the changes, which must be visible where the check expects */
    private function renderChanges(CronIndexing $cron): array
    {
        $pages = $this->assortment->pages();
        $this->assortment->restore();
        $cron->reset();
        $before = array_map($this->cache->render(...), $pages);
        $this->assortment->change();
        $cron->reset();
        $after = array_map($this->cache->render(...), $pages);
        foreach ($pages as $name => $page) {
            $hasChanged = !$after[$name]->equals($before[$name]);
            if ($after[$name]->isEmpty() || $hasChanged !== $page->changes) {
                throw new RuntimeException("Unexpected page \"$name\": first $before[$name], then $after[$name].");
            }
            if ($after[$name]->html === $before[$name]->html) {
                throw new RuntimeException("Two renders of \"$name\" are identical, so cache hits cannot be detected.");
            }
        }
        return $after;
    }

    /** @param callable(string, array<string, PageHistory>): void $report */
    private function runTrials(string $sideName, Indexing $side, callable $report): void
    {
        foreach ($this->trials as $trialName => [$fault, $cache]) {
            $this->assortment->restore();
            $side->reset();
            $this->cache->reset($cache);
            $histories = [];
            foreach ($this->assortment->pages() as $name => $page) {
                $histories[$name] = new PageHistory($page, $this->expected[$name]);
            }
            echo gmdate('H:i:s'), " $sideName, $trialName: ";
            $trial = new Trial($this->cache, $side, $histories);
            echo $trial->run($this->injector, $fault, $this->assortment->change(...)), "\n";
            $report($trialName, $histories);
        }
    }

    /**
     * @param list<string> $choices
     * @return list<string>|null null if the environment variable is not set
     */
    private static function selected(string $variable, array $choices): ?array
    {
        if (!getenv($variable)) {
            return null;
        }
        $selected = explode(',', getenv($variable));
        if (array_diff($selected, $choices)) {
            throw new RuntimeException("$variable must list some of " . implode(',', $choices) . '.');
        }
        return $selected;
    }
}
