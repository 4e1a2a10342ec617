<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Storefront;

use IndexerCoordinator\Check\Options;
use IndexerCoordinator\Check\Process;
use IndexerCoordinator\Check\PurgeLog;
use IndexerCoordinator\Check\Rounds;
use IndexerCoordinator\Check\SearchEngine;
use IndexerCoordinator\Check\TestShop;

/** Compares the whole cost of a feed: indexing it, and rendering the pages that it purges. */
final class LoadComparison
{
    /** Visits a second. The built-in cache loses all pages with each category, and PHP renders one at a time. */
    private const VISITS = [PageCache::VARNISH => 10, PageCache::BUILT_IN => 4];
    /** Minutes of the feed before the count starts. A quiet shop with a full cache reacts differently. */
    private const WARM_UP = 2;
    /** All sides start at this second of a minute, so that a scheduled run closely follows the end of the feed. */
    private const START_SECOND = 57;
    /** With these updates and page requests, search does about as much as in a whole trial. */
    private const SEARCH_WARM_UP_UPDATES = 20;
    private const VISITS_PER_UPDATE = 30;

    /** Including the warm-up. */
    private int $minutes;
    private bool $passed = true;
    /** @var array<string, list<float>> by side, the seconds until each change of all rounds was indexed */
    private array $indexDelays = [];

    public function __construct(
        private TestShop $shop,
        private PageCache $cache,
        private string $cacheType,
        private PurgeLog $purges
    ) {
        $this->minutes = self::WARM_UP + Options::number('MINUTES', 4);
    }

    /**
     * @param string $load one of those in LoadFeed
     * @param array<string, Indexing> $sides by name
     */
    public function run(string $load, array $sides): bool
    {
        $rounds = new Rounds();
        $this->shop->rebuild();
        $this->cache->reset($this->cacheType);
        $this->warmUpSearch();
        foreach (range(1, $rounds->count) as $round) {
            mt_srand(Options::number('SEED', 1) + $round - 1);
            $visitors = new Visitors($this->shop, 60 * $this->minutes * self::VISITS[$this->cacheType]);
            $feed = new LoadFeed($this->shop, $load, $this->minutes, $visitors->products());
            foreach (Rounds::order(array_keys($sides), $round) as $name) {
                echo gmdate('H:i:s'), " $load, $this->cacheType, round $round, $name: ";
                $figures = $this->measure($name, $sides[$name], $visitors, $feed);
                $this->passed = $this->passed && ($name === 'cron' || $figures['stale pages'] === 0);
                $rounds->add($name, $figures);
                $text = fn (string $figure): string => "$figure " . round($figures[$figure], 1);
                echo implode(', ', array_map($text, array_keys($figures))), "\n";
            }
        }
        $counted = $this->minutes - self::WARM_UP;
        $rounds->printSummary("$load, $this->cacheType, $counted min (bound: no stale page under the nodes)");
        foreach ($this->indexDelays as $name => $delays) {
            $format = "%s: %d changes were indexed after a median of %.1f s (%.1f to %.1f)\n";
            printf($format, $name, count($delays), Rounds::median($delays), min($delays), max($delays));
        }
        return $this->passed;
    }

    /** A newly started search engine compiles its code, which would count against the first side. */
    private function warmUpSearch(): void
    {
        mt_srand(0);
        $visitors = new Visitors($this->shop, self::SEARCH_WARM_UP_UPDATES * self::VISITS_PER_UPDATE);
        foreach (array_chunk($visitors->visits, self::VISITS_PER_UPDATE) as $update => $pages) {
            $this->shop->setPrice(0, 100 + $update);
            $this->shop->cron();
            array_map($this->cache->render(...), $pages);
        }
    }

    /** @return array<string, int|float> by name */
    private function measure(string $name, Indexing $side, Visitors $visitors, LoadFeed $feed): array
    {
        $this->shop->call(...$feed->restoringCalls);
        $side->reset();
        $trial = new LoadTrial($this->shop, $this->cache, $visitors, self::VISITS[$this->cacheType], $feed);
        $trial->warm();
        Process::await('the start', fn (): bool => time() % 60 === self::START_SECOND);
        $trial->play($side, 60 * self::WARM_UP);
        $before = $this->cpuSeconds($side);
        $trial->play($side, 60 * ($this->minutes - self::WARM_UP));
        $cpu = [];
        foreach ($this->cpuSeconds($side) as $part => $after) {
            $cpu["CPU s of $part"] = $after - $before[$part];
        }
        // The scheduled run that takes the last changes must not come early.
        $trial->finishFeed(60 - self::START_SECOND);
        $side->settle($trial->indexDelays->poll(...));
        $delays = $trial->indexDelays->finish();
        $this->indexDelays[$name] = [...$this->indexDelays[$name] ?? [], ...$delays];
        $side->stop();
        $stale = $this->cache->staleAmong($visitors->pagesOf($feed->changed));
        $cost = ['renders' => $trial->renders, 'CPU s in total' => array_sum($cpu)] + $cpu;
        return $cost + $this->purgeDelays($trial) + [
            'median s until indexed' => Rounds::median($delays),
            'stale pages' => count($stale),
            'CPU s of the feed (not in total)' => $trial->feedSeconds,
            'missed visits' => $trial->missedVisits,
        ];
    }

    /** @return array<string, float> by part */
    private function cpuSeconds(Indexing $side): array
    {
        return $side->cpuSeconds() + [
            'rendering PHP' => $this->cache->cpuSeconds(),
            'the database' => Process::cpuSecondsOfPrograms('mariadbd', 'mysqld'),
            'search' => (new SearchEngine($this->shop))->cpuSeconds(),
        ];
    }

    /** @return array<string, float> from the save of a price to its purge; empty if the cache gets no requests */
    private function purgeDelays(LoadTrial $trial): array
    {
        if ($this->cacheType === PageCache::BUILT_IN) {
            return [];
        }
        $delays = [];
        foreach ($trial->repricedAt as $product => $saved) {
            $delays[] = ($this->purges->since($saved)["cat_p_$product"] ?? INF) - $saved;
        }
        return ['median s until a price is purged' => Rounds::median($delays), 'longest such delay' => max($delays)];
    }
}
