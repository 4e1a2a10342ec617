<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Storefront;

use IndexerCoordinator\Check\Options;
use IndexerCoordinator\Check\TestShop;
use RuntimeException;

/** Compares the pages that customers see during and after faults, under Magento's cron and under the nodes. */
final class Comparison
{
    /** @var array<string, array{Fault, string}> the fault and cache of each trial, by name */
    private array $trials = [];
    /** @var array<string, Content> by page name */
    private array $expected;
    private Assortment $assortment;
    private FaultInjector $injector;

    /** @param list<string>|null $caches null for those of each fault */
    public function __construct(private TestShop $shop, private PageCache $cache, ?array $caches)
    {
        $faults = array_column(Fault::cases(), 'value');
        foreach (Options::someOf('FAULTS', $faults) ?? $faults as $name) {
            $fault = Fault::from($name);
            foreach ($caches ?? $fault->defaultCaches() as $cache) {
                $this->trials["$name, $cache"] = [$fault, $cache];
            }
        }
        $this->assortment = new Assortment($shop);
    }

    /** @param array<string, Indexing> $nodeSides by name */
    public function run(array $nodeSides): bool
    {
        $this->assortment->import();
        $this->shop->rebuild();
        $cron = new CronIndexing($this->shop);
        $this->expected = $this->renderChanges($cron);
        $this->injector = new FaultInjector($this->shop, $this->cache, $this->assortment->unchangedListing());

        $report = new Report();
        $this->runTrials('cron', $cron, $report->addCron(...));
        // Frees the views in which cron has died.
        $cron->reset();
        foreach ($nodeSides as $name => $side) {
            $this->runTrials($name, $side, $report->addNodes(...));
            $side->stop();
        }
        $this->injector->close();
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
}
